//! Runs the NTP client actor on the machine's monotonic clock, with a task for each server.

use super::config::Pace;
use super::machine::Clocks;
use super::packets::{self, Problem};
use super::{Error, LONGEST_SLEEP, NtpConfig, Status};
use crate::step::Input;
use crate::time::clock::Reading;
use crate::time::ntp::{Arrival, Client, Indication, Message, Origin, Request, ServerTime, Time, Unsynchronized};
use stateright::actor::Id;
use std::fmt;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;
use synod_core::runtime::Core;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};

const CONTRACT: &str = "the NTP client indicates each request and response, and sends only to its servers";
/// The longest pause after a server has limited the rate.
const MAX_BACKOFF: Duration = Duration::from_secs(1_024);

pub(super) struct Synchronizer {
    config: NtpConfig,
    read_clocks: fn() -> Clocks,
    /// Each server's last query. Dropping a sender ends the server's task.
    queries: Vec<watch::Sender<Option<Origin>>>,
    process: Mutex<Process>,
    problems: Mutex<Vec<Option<Problem>>>,
}

/// An incarnation of the client. Its local clock begins at the system time, and then follows the raw clock.
struct Process {
    core: Core<Client>,
    storage: Option<u64>,
    started: Clocks,
    epoch: Duration,
    last: Clocks,
}

impl Process {
    fn start(client: Client, config: &NtpConfig, storage: Option<u64>, now: Clocks) -> Result<Self, Error> {
        let epoch = config.timescale.reading(Reading::around(now.system, Duration::ZERO))?.earliest;
        let servers = config.servers.len();
        let (core, effects) = Core::start(client, Id::from(servers), servers + 1, storage).expect(CONTRACT);
        Ok(Process { core, storage: effects.saved, started: now, epoch, last: now })
    }
}

impl Synchronizer {
    // `inline` leaves the code of the tasks to the programs that use NTP.
    #[inline]
    pub fn start(config: NtpConfig, read_clocks: fn() -> Clocks) -> Result<Arc<Self>, Error> {
        let process = Mutex::new(Process::start(config.client()?, &config, None, read_clocks())?);
        let runtime = tokio::runtime::Handle::try_current()
            .map_err(|_| Error::Config("an NTP client must be started inside a tokio runtime".to_string()))?;
        let queries = config.servers.iter().map(|_| watch::Sender::new(None)).collect();
        let problems = Mutex::new(vec![None; config.servers.len()]);
        let synchronizer = Arc::new(Synchronizer { config, read_clocks, queries, process, problems });
        for (index, (server, queries)) in synchronizer.config.servers.iter().zip(&synchronizer.queries).enumerate() {
            let pace = synchronizer.config.pace(server);
            runtime.spawn(forward_queries(Arc::downgrade(&synchronizer), (index, *server), pace, queries.subscribe()));
        }
        let period = synchronizer.config.poll.map_or(LONGEST_SLEEP, |poll| (poll / 2).min(LONGEST_SLEEP));
        let weak = Arc::downgrade(&synchronizer);
        runtime.spawn(async move {
            while weak.upgrade().map(|synchronizer| synchronizer.status()).is_some() {
                sleep(period).await;
            }
        });
        Ok(synchronizer)
    }

    pub fn status(&self) -> Result<Status, Error> {
        let time = self.tick(&mut lock(&self.process), None)?;
        let Time { reading, clock, stratum, falsetickers, .. } =
            time.map_err(|why| Error::Unsynchronized { why, servers: self.problems() })?;
        let falsetickers = falsetickers.into_iter().map(|server| self.config.servers[usize::from(server)]).collect();
        Ok(Status { reading, time: clock, stratum: Some(stratum), falsetickers })
    }

    pub fn problems(&self) -> Vec<(SocketAddr, String)> {
        let problems = lock(&self.problems);
        let servers = self.config.servers.iter().zip(problems.iter());
        servers.filter_map(|(server, problem)| Some((*server, problem.as_ref()?.to_string()))).collect()
    }

    /// Gives the actor the local time. It is read under the lock, so the actor sees local times in order.
    fn tick(&self, process: &mut Process, arrival: Option<Arrival>) -> Result<Result<Time, Unsynchronized>, Error> {
        let now = (self.read_clocks)();
        if !now.continue_from(process.last) {
            *process = Process::start(process.core.actor().clone(), &self.config, process.storage, now)?;
            tracing::warn!("the machine was suspended or its clock was set; synchronizing again");
        }
        process.last = now;
        let local = process.epoch + (now.raw - process.started.raw);
        let request = arrival.map_or(Request::Read(local), |arrival| Request::Timestamp(arrival, local));
        let mut effects = process.core.react(Input::Request(request)).expect(CONTRACT);
        for (server, message) in effects.sent {
            if let Message::Query(origin) = message {
                self.queries[usize::from(server)].send_replace(Some(origin));
            }
        }
        let Some(Indication::Time(time)) = effects.indications.pop() else { unreachable!("{CONTRACT}") };
        if time.as_ref().is_ok_and(|time| time.stepped) {
            tracing::info!("stepped the node's clock to the time of the NTP servers");
        }
        Ok(time)
    }

    /// Gives the actor a response, and returns a problem if the other servers outvote it.
    fn receive(&self, index: usize, origin: Origin, time: ServerTime) -> Option<Problem> {
        let (mut process, server) = (lock(&self.process), Id::from(index));
        let response = Input::Wire { from: server, message: Message::Response(origin, time) };
        let Some(Indication::Arrived(arrival)) = process.core.react(response).expect(CONTRACT).indications.pop() else {
            unreachable!("{CONTRACT}")
        };
        // The next caller of `status` gets any error.
        let time = self.tick(&mut process, Some(arrival)).ok()?.ok()?;
        time.falsetickers.contains(&server).then_some(Problem::Outvoted)
    }

    fn report(&self, index: usize, problem: Option<Problem>) {
        let previous = std::mem::replace(&mut lock(&self.problems)[index], problem.clone());
        if let Some(problem) = problem.filter(|problem| Some(problem) != previous.as_ref()) {
            tracing::warn!("NTP server {}: {problem}", self.config.servers[index]);
        }
    }
}

impl fmt::Debug for Synchronizer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.config.fmt(f)
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Exchanges packets with one server for each of the actor's queries.
async fn forward_queries(
    synchronizer: Weak<Synchronizer>,
    (index, server): (usize, SocketAddr),
    Pace { shortest, usual }: Pace,
    mut queries: watch::Receiver<Option<Origin>>,
) {
    let mut backoff = Duration::ZERO;
    while queries.changed().await.is_ok() {
        let Some(origin) = *queries.borrow_and_update() else { continue };
        let (asked, response) = (Instant::now(), packets::exchange(server).await);
        let Some(synchronizer) = synchronizer.upgrade() else { return };
        let problem = match response.and_then(|packet| packets::server_time(&packet, &synchronizer.config.timescale)) {
            Ok((time, warning)) => synchronizer.receive(index, origin, time).or(warning),
            Err(problem) => Some(problem),
        };
        synchronizer.report(index, problem.clone());
        drop(synchronizer);
        match problem {
            Some(Problem::Denied) => return,
            Some(Problem::RateLimited) => backoff = (2 * backoff.max(usual).max(packets::TIMEOUT)).min(MAX_BACKOFF),
            // The rate recovers gradually, or the server would limit it again at once.
            _ => backoff = Some(backoff - backoff / 4).filter(|backoff| *backoff > usual).unwrap_or_default(),
        }
        // A query ages from the time at which the actor makes it, so those within the pause are skipped.
        if !shortest.max(backoff).is_zero() {
            sleep_until(asked + shortest.max(backoff)).await;
            queries.mark_unchanged();
        }
    }
}
