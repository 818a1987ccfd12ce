//! The exit codes of the program.

use crate::output::Output;
use std::process::ExitCode;

/// The outcome of the program. Of several outcomes the greatest one counts, in the order of the variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Exit {
    /// Every result is as expected.
    Fine,
    /// A search was cut short, and no result was unexpected.
    Incomplete,
    /// A result was not as expected.
    NotSo,
    /// The command line or a file is wrong.
    Usage,
    /// The user interrupted the program.
    Interrupted,
}

impl Exit {
    /// Returns the exit code.
    pub fn code(self) -> u8 {
        match self {
            Exit::Fine => 0,
            Exit::NotSo => 1,
            Exit::Usage => 2,
            Exit::Incomplete => 3,
            Exit::Interrupted => INTERRUPTED,
        }
    }
}

/// The exit code that shells give to a program that Ctrl-C has ended.
pub const INTERRUPTED: u8 = 130;

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        exit.code().into()
    }
}

/// The reason why a request cannot be satisfied, in one line.
#[derive(Debug, PartialEq, Eq)]
pub struct Refusal(pub String);

impl Refusal {
    /// Prints the reason, and returns the outcome of the program.
    pub fn tell(self, out: &mut Output<'_>) -> Exit {
        out.remark(format_args!("error: {}", self.0));
        Exit::Usage
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_worst_outcome_determines_the_exit_code() {
        let codes = |outcomes: &[Exit]| outcomes.iter().max().map(|exit| exit.code());
        assert_eq!(codes(&[Exit::Fine, Exit::Incomplete]), Some(3));
        assert_eq!(codes(&[Exit::Incomplete, Exit::NotSo, Exit::Fine]), Some(1));
        assert_eq!(codes(&[Exit::NotSo, Exit::Interrupted]), Some(130));
    }
}
