//! Upgrades a replicated account one replica at a time, although both its commands and its state change.

use serde::{Deserialize, Serialize};
use std::net::TcpListener;
use std::time::Duration;
use synod::runtime::replica::{MemoryStateMachine, Options, Replicated, Upgrade};

/// The program as it was deployed. The new one keeps only its types.
mod v0 {
    use super::{Deserialize, MemoryStateMachine, Serialize};

    #[derive(Serialize, Deserialize)]
    pub enum Command {
        Deposit(i64),
        Withdraw(i64),
    }

    #[derive(Default, Serialize, Deserialize)]
    pub struct Account(pub i64);

    impl MemoryStateMachine for Account {
        type Command = Command;
        type Output = i64;
        type Query = ();
        type Answer = i64;

        fn apply(&mut self, _: u64, command: Command) -> i64 {
            match command {
                Command::Deposit(amount) => self.0 += amount,
                Command::Withdraw(amount) => self.0 -= amount,
            }
            self.0
        }

        fn query(&self, (): ()) -> i64 {
            self.0
        }
    }
}

#[derive(Serialize, Deserialize)]
enum Command {
    Withdraw { amount: i64, fee: i64 },
    Deposit(i64),
}

#[derive(Default, Serialize, Deserialize)]
struct Account {
    fees: i64,
    balance: i64,
}

impl MemoryStateMachine for Account {
    type Command = Command;
    type Output = i64;
    type Query = ();
    type Answer = (i64, i64);

    fn apply(&mut self, _: u64, command: Command) -> i64 {
        match command {
            Command::Deposit(amount) => self.balance += amount,
            Command::Withdraw { amount, fee } => {
                self.balance -= amount + fee;
                self.fees += fee;
            }
        }
        self.balance
    }

    fn query(&self, (): ()) -> (i64, i64) {
        (self.balance, self.fees)
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let (directory, mut addresses) = (tempfile::tempdir()?, Vec::new());
    for port in [(); 3].map(|()| TcpListener::bind("127.0.0.1:0")) {
        addresses.push(port?.local_addr()?.to_string());
    }
    let options = |id: usize| Options::new(directory.path().join(id.to_string()), id, &addresses);
    let (mut old, mut new) = (Vec::new(), Vec::new());
    for id in 0..3 {
        old.push(Replicated::open(v0::Account::default(), options(id)).await?);
    }
    old[0].propose(v0::Command::Deposit(100)).await?;

    for (id, replica) in old.iter().enumerate() {
        replica.shutdown().await?;
        if let Err(error) = Replicated::open(Account::default(), options(id)).await {
            println!("without the upgrade: {error}");
        }
        let replica = Replicated::open(Account::default(), options(id).upgrade(upgrade())).await?;
        let balance = replica.propose(Command::Withdraw { amount: 10, fee: 0 }).await?;
        println!("replica {id} is upgraded; the balance is {balance}");
        if id == 0 {
            let early = replica.propose(Command::Withdraw { amount: 10, fee: 5 });
            let is_waiting = tokio::time::timeout(Duration::from_millis(500), early).await.is_err();
            println!("a fee waits for the others: {is_waiting}");
        }
        new.push(replica);
    }

    new[0].propose(Command::Withdraw { amount: 10, fee: 5 }).await?;
    for replica in &new {
        println!("balance and fees: {:?}", replica.read(()).await?);
    }
    for replica in &new {
        replica.shutdown().await?;
    }
    Ok(())
}

fn upgrade() -> Upgrade {
    let up = |old| match old {
        v0::Command::Deposit(amount) => Command::Deposit(amount),
        v0::Command::Withdraw(amount) => Command::Withdraw { amount, fee: 0 },
    };
    let down = |new| match new {
        Command::Deposit(amount) => Some(v0::Command::Deposit(amount)),
        Command::Withdraw { amount, fee } => (fee == 0).then_some(v0::Command::Withdraw(amount)),
    };
    Upgrade::to(1).commands(up, down).snapshots(|v0::Account(balance)| Account { fees: 0, balance })
}
