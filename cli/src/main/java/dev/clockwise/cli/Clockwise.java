package dev.clockwise.cli;

import dev.clockwise.cli.adopt.AdoptCommand;
import dev.clockwise.cli.audit.AuditCommand;
import dev.clockwise.cli.balance.BalanceCommand;
import dev.clockwise.cli.check.CheckCommand;
import dev.clockwise.cli.compare.CompareCommand;
import dev.clockwise.cli.dialects.DialectsCommand;
import dev.clockwise.cli.diff.DiffCommand;
import dev.clockwise.cli.explain.ExplainCommand;
import dev.clockwise.cli.hot.HotCommand;
import dev.clockwise.cli.imports.ImportCommand;
import dev.clockwise.cli.move.MoveCommand;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.owner.OwnerCommand;
import dev.clockwise.cli.password.PasswordCommand;
import dev.clockwise.cli.plan.PlanCommand;
import dev.clockwise.cli.rebalance.RebalanceCommand;
import dev.clockwise.cli.recover.RecoverCommand;
import dev.clockwise.cli.status.StatusCommand;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Output;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.Version;
import dev.clockwise.cli.topology.TopologyCommand;
import dev.clockwise.cli.up.UpCommand;
import dev.clockwise.topology.document.DocumentException;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code clockwise} command: which node owns a key, and what moves when the nodes change. */
@Command(
        name = "clockwise",
        version = "clockwise " + Version.NUMBER,
        mixinStandardHelpOptions = true,
        scope = CommandLine.ScopeType.INHERIT,
        description = "Which node owns this key, and what happens to the keys when the nodes change.",
        synopsisSubcommandLabel = "VERB",
        footerHeading = "%nExamples:%n",
        footer = {
            "  clockwise owner --nodes cache-1,cache-2,cache-3 user:42",
            "  clockwise plan --nodes cache-1,cache-2,cache-3 --add cache-4",
            "",
            "Exit codes: 0 fine; 1 a key has no owner, keys move between nodes that did not change, status, check or audit found"
                    + " something, diff a difference, or import left out what may change owners; 2 bad input, or a"
                    + " failed read or write.",
            "Completion for bash and zsh: source <(clockwise completion)"
        })
public final class Clockwise implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private Clockwise() {}

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(run(Terminal.standard(), arguments));
    }

    /** Runs the command against {@code terminal} and gives its exit code. */
    static int run(Terminal terminal, String... arguments) {
        StringWriter help = new StringWriter(); // picocli has no handler for help that cannot be printed
        CommandLine command = commandLine(terminal, new PrintWriter(help), arguments);
        int code;
        try {
            code = command.execute(arguments);
            terminal.out().print(help.toString());
            terminal.out().flush();
        } catch (Output.ReaderGone | Fault e) {
            code = fault(terminal, command, e, arguments);
        } catch (OutOfMemoryError e) {
            terminal.report(
                    "clockwise: not enough memory (was limited to "
                            + (Runtime.getRuntime().maxMemory() >> 20)
                            + " MiB): raise the limit with CLOCKWISE_JAVA_OPTS=-Xmx8g, or use fewer nodes, or lower points or weights");
            code = Exit.FAULT;
        }
        terminal.error().flush();
        return code;
    }

    /** The verb that was asked for, or else all. Reading the options of every verb would slow down the start. */
    private static List<Object> verbs(Terminal terminal, String asked) {
        List<Object> all = List.of(
                new UpCommand(terminal),
                new StatusCommand(terminal),
                new PasswordCommand(terminal),
                new OwnerCommand(terminal),
                new ExplainCommand(terminal),
                new BalanceCommand(terminal),
                new PlanCommand(terminal),
                new MoveCommand(terminal),
                new RecoverCommand(terminal),
                new TopologyCommand(),
                new AuditCommand(terminal),
                new HotCommand(terminal),
                new RebalanceCommand(terminal, verb -> run(terminal, verb)),
                new CompareCommand(terminal),
                new CheckCommand(terminal),
                new DiffCommand(terminal),
                new ImportCommand(terminal),
                new AdoptCommand(terminal),
                new DialectsCommand(terminal),
                new CompletionCommand(terminal));
        for (Object verb : all) {
            Command command = Objects.requireNonNull(verb.getClass().getAnnotation(Command.class));
            if (command.name().equals(asked) && !(verb instanceof CompletionCommand)) {
                return List.of(verb);
            }
        }
        return all;
    }

    /** The command with its verbs. */
    private static CommandLine commandLine(Terminal terminal, PrintWriter help, String[] arguments) {
        CommandLine root = new CommandLine(new Clockwise());
        for (Object verb : verbs(terminal, arguments.length == 0 ? "" : arguments[0])) {
            CommandLine line = new CommandLine(verb);
            root.addSubcommand(line);
            if (verb instanceof TopologyCommand topology) {
                topology.verbs(terminal).forEach(line::addSubcommand);
            }
        }
        root.registerConverter(TopologyName.class, name -> new TopologyName(name, terminal.in()));
        root.registerConverter(Path.class, Clockwise::file);
        root.setOut(help);
        root.setErr(new PrintWriter(terminal.error(), true, StandardCharsets.UTF_8));
        root.setExpandAtFiles(false); // a key may start with @
        HelpText.layOut(root, terminal.columns());
        root.setColorScheme(CommandLine.Help.defaultColorScheme(
                terminal.screen() ? CommandLine.Help.Ansi.AUTO : CommandLine.Help.Ansi.OFF));
        root.setParameterExceptionHandler((fault, given) -> fault(terminal, fault.getCommandLine(), fault, arguments));
        root.setExecutionExceptionHandler((thrown, command, given) -> {
            if (thrown instanceof RuntimeException fault) {
                return fault(terminal, command, fault, arguments);
            }
            throw thrown;
        });
        return root;
    }

    private static Path file(String name) {
        Path file = new TopologyName(name).file();
        if (file == null) {
            throw new TypeConversionException(
                    "it must be a file (was " + name + "): clockwise topology apply brings a file into a store");
        }
        return file;
    }

    /** Errors repeat an argument that stands in the wrong place, even one with a password. */
    private static String withoutSecrets(String message, String[] arguments) {
        String text = message;
        for (String argument : arguments) {
            if (argument.contains(":/")) {
                String address = argument.substring(argument.indexOf(":/"));
                text = text.replace(address, TopologyName.withoutSecrets(address));
            }
        }
        return text;
    }

    /** Reports a fault in one line. What is not the user's doing is a defect of ours, and shows where. */
    private static int fault(Terminal terminal, CommandLine command, RuntimeException thrown, String[] arguments) {
        if (thrown instanceof Output.ReaderGone) {
            return Exit.FINE;
        }
        boolean reported = thrown instanceof Fault
                || thrown instanceof DocumentException
                || thrown instanceof ParameterException
                || thrown instanceof IllegalArgumentException;
        if (!reported) {
            throw thrown;
        }
        String verb = command.getCommandSpec().qualifiedName();
        Optional<String> replacement = thrown instanceof UnmatchedArgumentException unmatched
                ? Replacements.message(verb, unmatched.getUnmatched())
                : Optional.empty();
        if (replacement.isPresent()) {
            terminal.report(verb + ": " + replacement.get());
            return Exit.FAULT;
        }
        String line =
                withoutSecrets(String.valueOf(thrown.getMessage()), arguments).replaceAll("\\R", " ");
        String help = thrown instanceof ParameterException ? suggestion(thrown) + " (see " + verb + " --help)" : "";
        terminal.report(verb + ": " + line + help);
        return Exit.FAULT;
    }

    private static String suggestion(RuntimeException thrown) {
        if (!(thrown instanceof UnmatchedArgumentException unmatched)) {
            return "";
        }
        CommandSpec verb = unmatched.getCommandLine().getCommandSpec();
        for (String argument : unmatched.getUnmatched()) {
            if (new File(argument).isFile()) {
                return verb.findOption("-t") != null
                        ? ": did you mean -t " + argument + "?"
                        : ": did you mean " + verb.qualifiedName() + " " + argument + "?";
            }
        }
        List<String> known = unmatched.getSuggestions();
        return known.isEmpty() ? "" : ": did you mean " + String.join(" or ", known) + "?";
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
        spec.commandLine().getOut().flush();
    }
}
