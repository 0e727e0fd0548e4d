const { InvalidRecordError, NoVerdictError, StartupError } = require("./errors.js");
const { Validator } = require("./validator.js");

// Node finds the names for `import` only in an object literal, so the types are checked on a copy.
/** @type {typeof import("@evctl/validator")} */
const _declared = { Validator, InvalidRecordError, NoVerdictError, StartupError };

module.exports = { Validator, InvalidRecordError, NoVerdictError, StartupError };
