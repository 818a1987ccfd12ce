//! Every process campaigns, and the elected one runs the jobs that are due.

use crate::queue::{Command, DISPATCHER, Queue, Ticket};
use crate::release::Job;
use std::error::Error;
use std::io;
use std::path::Path;
use std::time::{Duration, SystemTime};
use synod::runtime::replica::{self, Replicated};
use tokio::time::sleep;

/// How long jobs wait after their dispatcher has failed.
const LEASE: Duration = Duration::from_secs(4);

/// How long the dispatcher waits when nothing is due, or after an error.
const PAUSE: Duration = Duration::from_millis(100);

/// Returns only once the replica has stopped, with the reason.
pub(crate) async fn campaign(queue: &Replicated<Queue>, name: &str, outbox: &Path) -> replica::Error {
    let locks = queue.locks().lease(LEASE);
    loop {
        let guard = match locks.campaign(DISPATCHER, name).await {
            Ok(guard) => guard,
            Err(reason) => return reason,
        };
        println!("dispatching with token {}", guard.token());
        tokio::select! {
            () = guard.lost() => eprintln!("another process may be the dispatcher now"),
            () = dispatch(queue, guard.token(), outbox) => {}
        }
        guard.release().await;
    }
}

async fn dispatch(queue: &Replicated<Queue>, token: u64, outbox: &Path) {
    loop {
        match run_due_jobs(queue, token, outbox).await {
            Ok(0) => sleep(PAUSE).await,
            Ok(_) => {}
            Err(error) => {
                eprintln!("cannot dispatch: {error}");
                sleep(PAUSE).await;
            }
        }
    }
}

/// Returns the number of jobs that it has run.
async fn run_due_jobs(queue: &Replicated<Queue>, token: u64, outbox: &Path) -> Result<usize, Box<dyn Error>> {
    let mut jobs = queue.read(()).await?;
    let now = SystemTime::now();
    jobs.retain(|(ticket, _)| ticket.due <= now);
    if jobs.is_empty() {
        return Ok(0);
    }
    let outbox = outbox.to_path_buf();
    let deliver_all = move || jobs.iter().map(|(ticket, job)| deliver(*ticket, job, &outbox)).collect();
    let delivered: io::Result<Vec<Ticket>> = tokio::task::spawn_blocking(deliver_all).await?;
    let tickets = delivered?;
    let count = tickets.len();
    // Finishing a job twice is harmless, so this command needs no key.
    queue.propose(Command::Finish { token, tickets }).await?;
    Ok(count)
}

/// Runs a job. A dispatcher may fail before it reports that, and its successor then runs the job again. The job's ID
/// names its effect, so that there is only one. With another service, send the ID as the idempotency key.
fn deliver(ticket: Ticket, job: &Job, outbox: &Path) -> io::Result<Ticket> {
    let mut file = tempfile::NamedTempFile::new_in(outbox)?;
    io::Write::write_all(&mut file, job.render().as_bytes())?;
    file.persist(outbox.join(format!("{}.txt", ticket.id)))?;
    Ok(ticket)
}
