export default { open() {}, invoke: () => ({ text: 'a'.repeat(2 ** 20) }) };
