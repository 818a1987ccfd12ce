//! A bank on Spanner, with three shards of three server processes on TCP and disks: `spanner [TRANSACTIONS]`.
//!
//! Three clients transfer money and audit the total, while the leader of each shard is killed and restarted. Each clock
//! is skewed within its bound. At the end, the whole history is checked for strict serializability.

mod process;

use process::{Process, free_addresses, next_line};
use std::error::Error;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use synod::random::Random;
use synod::runtime;
use synod::runtime::clock::ClockSource;
use synod::runtime::spanner::{self, Client, Options, Server};
use synod::transaction::Values;
use synod::transaction::spanner::Config;
use synod::transaction::spanner::history::{self, Record};
use tokio::task::JoinSet;

type Fallible<T = ()> = Result<T, Box<dyn Error + Send + Sync>>;
type Bank = Client<usize, i64>;

const SERVERS: usize = 9;
const ACCOUNTS: usize = 60;
const DEPOSIT: i64 = 100;
const TELLERS: usize = 12;
const CLOCK_ERROR: Duration = Duration::from_millis(5);

fn config() -> Fallible<Config<usize>> {
    Ok(Config::new(3, 3, |account| account % 3)?.timeouts(Duration::from_millis(200), None)?)
}

/// The clocks are 4 ms behind, exact, and 4 ms ahead, in turn.
fn options(id: usize, addresses: &str) -> Options {
    let clock = ClockSource::system(CLOCK_ERROR);
    let skew = Duration::from_millis(4);
    let clock = [clock.clone().behind(skew), clock.clone(), clock.ahead(skew)][id % 3].clone();
    Options::new(runtime::Config::new(id, addresses.split(' ')), clock)
}

/// Runs a server, which answers each input line with whether it leads.
#[tokio::main(flavor = "current_thread")]
async fn serve(id: usize, addresses: &str, directory: &Path) -> Fallible {
    let server = Server::open::<usize, i64>(config()?, options(id, addresses), directory.join(id.to_string())).await?;
    println!("ready");
    while next_line().await.is_some() {
        println!("{}", server.is_leader());
    }
    Ok(())
}

/// The history of all clients, on one clock.
struct Ledger {
    epoch: Instant,
    records: Mutex<Vec<Record<usize, i64>>>,
}

impl Ledger {
    fn add(&self, record: Record<usize, i64>) {
        self.records.lock().expect("no thread panics").push(record);
    }

    fn count(&self) -> usize {
        self.records.lock().expect("no thread panics").len()
    }

    /// Changes the balances, unless one would become negative.
    async fn book(&self, bank: &Bank, changes: Vec<(usize, i64)>) -> Fallible {
        let start = self.epoch.elapsed();
        let booking = bank.run(async |transaction| {
            let (mut reads, mut writes) = (Values::new(), Values::new());
            for &(account, change) in &changes {
                let balance = transaction.read_for_update(account).await?;
                reads.insert(account, balance);
                writes.insert(account, Some(balance.unwrap_or(0) + change));
            }
            if writes.values().any(|balance| *balance < Some(0)) {
                writes.clear();
            }
            for (account, balance) in writes.clone() {
                transaction.write(account, balance.unwrap_or(0)).await?;
            }
            Ok::<_, spanner::Error>((reads, writes))
        });
        let (timestamp, (reads, writes)) = booking.await?;
        self.add(Record::read_write((start, self.epoch.elapsed()), timestamp, reads, writes));
        Ok(())
    }

    /// Reads all accounts at the leaders, and if `replica` is given, reads the same snapshot there again.
    async fn audit(&self, bank: &Bank, replica: Option<usize>) -> Fallible {
        let start = self.epoch.elapsed();
        let snapshot = bank.read_only(0..ACCOUNTS).await?;
        self.add(Record::read_only((start, self.epoch.elapsed()), snapshot.timestamp, snapshot.values.clone()));
        assert_eq!(snapshot.values.values().flatten().sum::<i64>(), ACCOUNTS as i64 * DEPOSIT);
        if let Some(replica) = replica {
            assert_eq!(bank.reading_from(replica).read_at(snapshot.timestamp, 0..ACCOUNTS).await?, snapshot);
        }
        Ok(())
    }
}

async fn teller(ledger: Arc<Ledger>, bank: Bank, seed: usize, transactions: usize) -> Fallible {
    let mut random = Random::new(seed as u64);
    for _ in (seed..transactions).step_by(TELLERS) {
        let (from, amount) = (random.below(ACCOUNTS), 1 + random.below(50) as i64);
        let to = (from + 1 + random.below(ACCOUNTS - 1)) % ACCOUNTS;
        match random.below(30) {
            replica @ 0..3 => ledger.audit(&bank, Some(replica)).await?,
            3..6 => ledger.audit(&bank, None).await?,
            _ => ledger.book(&bank, vec![(from, -amount), (to, amount)]).await?,
        }
    }
    Ok(())
}

#[tokio::main(flavor = "current_thread")]
async fn run(transactions: usize, directory: &Path) -> Fallible {
    let (addresses, mut banks) = (free_addresses(SERVERS + 3), Vec::new());
    let start = |id: usize| Process::node(&[&id.to_string(), &addresses], directory);
    let mut servers = (0..SERVERS).map(start).collect::<Result<Vec<_>, _>>()?;
    for id in SERVERS..SERVERS + 3 {
        banks.push(Bank::start(config()?, options(id, &addresses)).await?);
    }

    let ledger = Arc::new(Ledger { epoch: Instant::now(), records: Mutex::default() });
    ledger.book(&banks[0], (0..ACCOUNTS).map(|account| (account, DEPOSIT)).collect()).await?;
    let teller = |seed: usize| teller(ledger.clone(), banks[seed % 3].clone(), seed, transactions - 1);
    let mut tellers = JoinSet::from_iter((0..TELLERS).map(teller));
    for shard in 0..3 {
        let mut leader = 3 * shard;
        while ledger.count() < (shard + 1) * transactions / 4 || servers[leader].call("")? != "true" {
            tellers.try_join_next().transpose()?.transpose()?;
            tokio::time::sleep(Duration::from_millis(20)).await;
            leader = 3 * shard + (leader + 1) % 3;
        }
        servers[leader].kill();
        // The shard must stay available without its old leader.
        banks[0].run(async |transaction| transaction.read(shard).await).await?;
        servers[leader] = start(leader)?;
        println!("killed and restarted the leader of shard {shard}");
    }
    tellers.join_all().await.into_iter().collect::<Fallible>()?;

    println!("every snapshot showed a total of {}", ACCOUNTS as i64 * DEPOSIT);
    history::check(&ledger.records.lock().expect("no thread panics"))?;
    println!("the history of {} transactions is strictly serializable", ledger.count());
    Ok(())
}

fn main() -> Fallible {
    let transactions = match &Vec::from_iter(std::env::args())[..] {
        [_, id, addresses, directory] => return serve(id.parse()?, addresses, Path::new(directory)),
        [_, count] => count.parse().ok().filter(|count| *count > 0).ok_or("TRANSACTIONS must be a positive number")?,
        _ => 200,
    };
    run(transactions, tempfile::tempdir()?.path())
}
