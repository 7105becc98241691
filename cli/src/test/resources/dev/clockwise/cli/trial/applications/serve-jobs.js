// Answers each "enqueue ID" on standard input with null, or with the error of the given function.
const readline = require('node:readline');

module.exports = async (enqueue) => {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    let failure = null;
    try {
      await enqueue(Number(line.split(' ')[1]));
    } catch (error) {
      failure = String(error);
    }
    console.log(`ok ${JSON.stringify(failure)}`);
  }
};
