//! Distributed transactions on accounts in three shards. Three tellers transfer money concurrently and the bank
//! restarts, yet the total never changes.

use std::error::Error;
use std::path::Path;
use synod::runtime::store::disk::Changes;
use synod::runtime::{Handle, Node, transport::tcp::Tcp};
use synod::sharding::{Ring, hash};
use synod::transaction::two_phase_locking::{self, Locking};
use synod::transaction::{Abort, Ended, Placement, Submit, Transaction, Values};

type Fallible<T> = Result<T, Box<dyn Error>>;

struct Teller {
    node: Handle<Submit<u8, i64>, Ended<u8, i64>>,
    requests: u64,
}

impl Teller {
    /// Runs a transaction, retrying after a timeout or conflict. Returns the values read, or `None` if an expected
    /// value did not match.
    async fn submit(&mut self, transaction: Transaction<u8, i64>) -> Fallible<Option<Values<u8, i64>>> {
        loop {
            self.requests += 1;
            let submit = Submit { number: self.requests, transaction: transaction.clone() };
            match self.node.call(submit, Submit::is_answered_by).await?.outcome {
                Err(Abort::TimedOut | Abort::Conflict) => {}
                Err(Abort::Unexpected) => return Ok(None),
                outcome => return Ok(Some(outcome?)),
            }
        }
    }

    /// Transfers 10 from an account to each of the other five.
    async fn pay_all(&mut self, from: u8) -> Fallible<()> {
        for to in (0..6).filter(|to| *to != from) {
            while let Some(found) = self.submit(Transaction::default().read(from).read(to)).await? {
                let transfer =
                    [(from, -10), (to, 10)].into_iter().fold(Transaction::default(), |transfer, (account, more)| {
                        transfer
                            .expect(account, found[&account])
                            .write(account, Some(found[&account].unwrap_or(0) + more))
                    });
                if self.submit(transfer).await?.is_some() {
                    break;
                }
            }
        }
        Ok(())
    }
}

/// Starts the three shards on free ports, with their data in `directory`.
async fn open_bank(directory: &Path) -> Fallible<[Teller; 3]> {
    let mut ring = Ring::default();
    for id in 0..3 {
        ring.add(id.into(), id as u64, 100);
    }
    let placement = Placement::new(3, move |account: &u8| *ring.owner(hash([*account])).expect("there are servers"));
    let ports = [Tcp::bind("127.0.0.1:0").await?, Tcp::bind("127.0.0.1:0").await?, Tcp::bind("127.0.0.1:0").await?];
    let addresses = ports.each_ref().map(|port| port.address().to_string());
    let open = async |id: usize, port: Tcp| -> Fallible<Teller> {
        let process = two_phase_locking::process(placement.clone(), Locking::InOrder);
        let node = Node::builder(process).id(id).addresses(&addresses).transport(port);
        let node = node.open_as::<Changes>(directory.join(id.to_string()), "accounts").await?;
        Ok(Teller { node, requests: 0 })
    };
    let [a, b, c] = ports;
    Ok(tokio::try_join!(open(0, a), open(1, b), open(2, c))?.into())
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Fallible<()> {
    let directory = tempfile::tempdir()?;
    let [mut a, mut b, mut c] = open_bank(directory.path()).await?;
    tokio::try_join!(a.pay_all(0), b.pay_all(1), c.pay_all(2))?;
    tokio::try_join!(a.node.shutdown(), b.node.shutdown(), c.node.shutdown())?;
    let mut tellers = open_bank(directory.path()).await?;
    let balances = tellers[0].submit((0..6).fold(Transaction::default(), Transaction::read)).await?.unwrap_or_default();
    println!("{:?}", Vec::from_iter(balances.into_values().flatten()));
    Ok(())
}
