# Run ./release first, and then: docker build -t clockwise .
FROM eclipse-temurin:17-jre
ADD dist/target/clockwise-*.tar.gz /opt/
# The first start writes the class archive.
RUN mv /opt/clockwise-* /opt/clockwise && /opt/clockwise/bin/clockwise --version \
    && install -d -o 10001 -g 10001 /var/lib/clockwise
USER 10001:10001
ENV CLOCKWISE_STATE=/var/lib/clockwise
EXPOSE 7379 7070
ENTRYPOINT ["/opt/clockwise/bin/clockwise"]
CMD ["up", "-c", "/etc/clockwise/server.yaml"]
