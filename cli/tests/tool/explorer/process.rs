//! A process that serves the Explorer.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};

/// The Explorer on a free port. It is killed on drop.
pub struct Explorer {
    pub process: Child,
    pub address: String,
}

impl Explorer {
    /// Starts `synod` with these arguments, which are separated by blanks.
    pub fn start(arguments: &str) -> Self {
        let mut command = Command::new(env!("CARGO_BIN_EXE_synod"));
        let command = command.args(arguments.split_whitespace()).stdout(Stdio::piped());
        let mut process = command.spawn().expect("the program starts");
        // The program prints its address once it responds, or exits after a timeout.
        let mut line = String::new();
        BufReader::new(process.stdout.take().expect("a pipe")).read_line(&mut line).expect("a line");
        let address = line.split("http://").nth(1).and_then(|rest| rest.split('/').next());
        let address = address.unwrap_or_else(|| panic!("no address in {line:?}")).to_string();
        Explorer { process, address }
    }
}

impl Drop for Explorer {
    fn drop(&mut self) {
        // It may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
