//! Program output: results go to standard output, and diagnostics to standard error.

use serde::Serialize;
use std::fmt::Display;
use std::io::{self, ErrorKind, IsTerminal, Write};
use std::sync::OnceLock;

/// The program's name, unless it is `synod`.
static PROGRAM: OnceLock<String> = OnceLock::new();

/// Sets the name of the running program. Only the first call has an effect.
pub fn set_program(name: &str) {
    PROGRAM.get_or_init(|| name.to_string());
}

/// Returns the name of the running program, for messages that suggest a command.
pub fn program() -> &'static str {
    PROGRAM.get().map_or("synod", String::as_str)
}

/// The destinations of results and remarks.
///
/// The reader of results may close the pipe (`| head`). Then further results are dropped, and [`Output::is_read`] tells
/// the commands that they may stop.
pub struct Output<'a> {
    results: Box<dyn Write + 'a>,
    remarks: Box<dyn Write + 'a>,
    error: Option<io::Error>,
    is_terminal: bool,
}

impl<'a> Output<'a> {
    /// Creates an output to standard output and standard error.
    pub fn standard() -> Self {
        Output { is_terminal: io::stdout().is_terminal(), ..Output::to(io::stdout(), io::stderr()) }
    }

    /// Creates an output to other destinations, for results and for remarks.
    pub fn to(results: impl Write + 'a, remarks: impl Write + 'a) -> Self {
        Output { results: Box::new(results), remarks: Box::new(remarks), error: None, is_terminal: false }
    }

    /// Returns whether results go to a terminal.
    pub fn is_terminal(&self) -> bool {
        self.is_terminal
    }

    /// Prints a line.
    pub fn line(&mut self, line: impl Display) {
        if self.error.is_none() {
            // Flushed, because the reader may wait for the line while the next search runs.
            self.error = writeln!(self.results, "{line}").and_then(|()| self.results.flush()).err();
        }
    }

    /// Prints a value as one line of JSON.
    pub fn json(&mut self, value: &impl Serialize) {
        self.line(serde_json::to_string(value).expect("strings, numbers and lists are valid JSON"));
    }

    /// Prints a remark. An error is ignored, since there is nowhere to report it.
    pub fn remark(&mut self, text: impl Display) {
        let _ = writeln!(self.remarks, "{}: {text}", program());
    }

    /// Returns whether results still reach a reader.
    pub fn is_read(&self) -> bool {
        self.error.is_none()
    }

    /// Returns the error of a result that could not be written. A closed pipe is no error.
    pub fn failure(&self) -> Option<&io::Error> {
        self.error.as_ref().filter(|error| error.kind() != ErrorKind::BrokenPipe)
    }

    /// Calls `run` and captures its output, for tests. Returns its value, standard output and standard error.
    pub fn of<T>(run: impl FnOnce(&mut Output<'_>) -> T) -> (T, String, String) {
        let (mut results, mut remarks) = (Vec::new(), Vec::new());
        let returned = run(&mut Output::to(&mut results, &mut remarks));
        let text = |bytes| String::from_utf8(bytes).expect("text is printed");
        (returned, text(results), text(remarks))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A writer that takes one line, and fails then.
    struct OneLine(ErrorKind, bool);

    impl Write for OneLine {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            if self.1 {
                return Err(self.0.into());
            }
            self.1 = bytes.contains(&b'\n');
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn a_full_disk_is_a_failure_but_a_broken_pipe_is_not() {
        for (kind, fails) in [(ErrorKind::BrokenPipe, false), (ErrorKind::StorageFull, true)] {
            let mut out = Output::to(OneLine(kind, false), io::sink());
            out.line("one");
            assert!(out.is_read());
            out.line("two");
            assert!(!out.is_read());
            assert_eq!(out.failure().is_some(), fails, "{kind}");
        }
    }
}
