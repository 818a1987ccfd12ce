//! A lock with fencing tokens, replicated with Raft. A slow client may believe that it still holds the lock after
//! another has acquired it. Each holder therefore gets a token that is larger than all earlier ones, and the protected
//! resource rejects tokens below the largest it has seen.

use serde::{Deserialize, Serialize};
use synod::consensus::raft::{Configuration, Indication, Raft, Request, StateMachine};
use synod::quorum::ProcessSet;
use synod::runtime::{Handle, Node, store::Memory};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Command {
    /// Grants the lock to this client if it is free.
    Acquire(String),
    /// Releases the lock held with this token, either at the holder's request or because the holder is presumed dead.
    Release(u64),
}

/// The current holder, if any, and the last fencing token issued.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Lock {
    holder: Option<String>,
    number: u64,
}

impl StateMachine for Lock {
    type Command = Command;
    type Output = Option<u64>; // the new holder's fencing token
    type Part = Lock;

    fn apply(&mut self, command: &Command) -> Option<u64> {
        match command {
            Command::Acquire(client) if self.holder.is_none() => {
                *self = Lock { holder: Some(client.clone()), number: self.number + 1 };
                Some(self.number)
            }
            Command::Acquire(_) => None,
            Command::Release(number) => {
                self.holder.take_if(|_| *number == self.number);
                None
            }
        }
    }

    fn snapshot(&self) -> Vec<Lock> {
        vec![self.clone()]
    }

    fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p Lock>) {
        *self = parts.next().cloned().unwrap_or_default();
    }
}

/// The protected resource, such as a file, disk or printer. It remembers the largest token that it has seen.
#[derive(Default)]
struct Protected {
    largest: u64,
    lines: Vec<&'static str>,
}

impl Protected {
    fn write(&mut self, number: u64, line: &'static str) -> bool {
        let is_allowed = number >= self.largest;
        if is_allowed {
            self.largest = number;
            self.lines.push(line);
        }
        is_allowed
    }
}

type Server = Handle<Request<Command>, Indication<Option<u64>>>;

async fn ask(server: &Server, number: u64, command: Command) -> Result<Option<u64>, Box<dyn std::error::Error>> {
    let request = Request::Propose { number, command };
    match server.call_with_retry(request, Request::is_answered_by, Indication::is_too_early).await? {
        Indication::Applied { output, .. } => Ok(output),
        other => Err(format!("{other:?}").into()),
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    // A single server keeps the example short; `counter` has three.
    let voters = Configuration::new(ProcessSet::all(1))?;
    let server = Node::builder(Raft::new(voters, Lock::default())).addresses(["127.0.0.1:0"]).store(Memory::new());
    let server = server.start().await?;
    let mut file = Protected::default();

    let ann = ask(&server, 1, Command::Acquire("Ann".into())).await?.expect("the lock is free");
    assert_eq!(ask(&server, 2, Command::Acquire("Bob".into())).await?, None, "Ann has it");
    // Ann stays silent until she is presumed dead.
    ask(&server, 3, Command::Release(ann)).await?;
    let bob = ask(&server, 4, Command::Acquire("Bob".into())).await?.expect("the lock is free");
    println!("Bob, with number {bob}, may write: {}", file.write(bob, "Bob was here"));
    println!("Ann, with number {ann}, may write: {}", file.write(ann, "so was Ann"));
    assert_eq!(file.lines, ["Bob was here"]);
    server.shutdown().await?;
    Ok(())
}
