//! The job handler: a module that confirms every job, after it has processed it (synchronous) or as soon as it has
//! buffered it (asynchronous). It sends no messages, and is the textbook's first example of requests, indications and
//! two implementations of one interface.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::service::job_handler::{Handle, Indication, JobHandler};
//!
//! let mut cluster = Cluster::new(vec![JobHandler::asynchronous(str::len, 1)]); // It buffers one job.
//! cluster.request(0, Handle { number: 1, job: "tea" });
//! cluster.request(0, Handle { number: 2, job: "coffee" });
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(0), [Indication::Confirmed(1), Indication::Refused(2), Indication::Processed(1, 3)]);
//! ```
//!
//! **Guarantees**:
//!
//! - `each job is confirmed or refused at once`: the response comes in the step that submits the job.
//! - `only accepted jobs are processed, once and in order`: no job is processed twice, and no refused job at all.
//! - `every confirmed job is processed`: the asynchronous handler eventually processes it, unless the process crashes.
//!   The synchronous handler confirms only jobs that it has processed.
//!
//! **Model**: one process, which may crash and restart. A crash loses the buffer.
//!
//! **Faults**: crash, restart.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §1.1.4. The module has no protocol of
//! its own: it runs in one process, and sends no messages.
//!
//! **Cost** of a job: one step, or two in the asynchronous handler. Nothing is saved.
//!
//! **Deviations.** The source's buffer is an unbounded set. Here it is a bounded queue, and a job that does not fit is
//! refused.
//!
//! **Checked by** systems of one process with three jobs and a restart; conformance of the indications to
//! `tla/service/Jobs.tla`; and mutation testing. In its [counterexample](crate::counterexamples::job_handler), a
//! confirmed job is lost.

use crate::event::{Data, Emit, Event};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::VecDeque;
use std::time::Duration;

/// A handler of jobs `J`, whose results are `O`. The function that processes a job must be pure and short.
#[derive(Clone, Debug)]
pub struct JobHandler<J, O> {
    process: fn(J) -> O,
    /// The size of the buffer, if there is one.
    capacity: Option<usize>,
}

impl<J, O> JobHandler<J, O> {
    /// Creates a handler that processes a job before it confirms it.
    pub fn synchronous(process: fn(J) -> O) -> Self {
        JobHandler { process, capacity: None }
    }

    /// Creates a handler that confirms a job at once and processes it in a later step. It refuses a job while
    /// `capacity` others wait.
    pub fn asynchronous(process: fn(J) -> O, capacity: usize) -> Self {
        JobHandler { process, capacity: Some(capacity) }
    }
}

/// Request: submits a job.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Handle<J> {
    /// The request ID, which the indications repeat.
    pub number: u64,
    /// The job.
    pub job: J,
}

/// An indication about the job with a request ID.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Indication<O> {
    /// The handler has accepted the job.
    Confirmed(u64),
    /// The buffer is full, and the job will not be processed.
    Refused(u64),
    /// The job was processed, with this result.
    Processed(u64, O),
}

impl<J: Data, O: Data> Actor for JobHandler<J, O> {
    type Msg = Event<Handle<J>, Indication<O>, ()>;
    /// The jobs that wait.
    type State = VecDeque<Handle<J>>;
    type Storage = ();
    /// Processes the next job.
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, _out: &mut Out<Self>) -> Self::State {
        VecDeque::new()
    }

    fn on_msg(&self, id: Id, buffer: &mut Cow<Self::State>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let Event::Request(Handle { number, job }) = event else { return };
        match self.capacity {
            None => out.indicate(id, Indication::Processed(number, (self.process)(job))),
            // Without this: mutants confirms_a_refused_job, exceeds_its_capacity.
            Some(capacity) if buffer.len() >= capacity => return out.indicate(id, Indication::Refused(number)),
            Some(_) => {
                if buffer.is_empty() {
                    out.set_timer((), Duration::ZERO..Duration::ZERO);
                }
                buffer.to_mut().push_back(Handle { number, job });
            }
        }
        out.indicate(id, Indication::Confirmed(number));
    }

    fn on_timeout(&self, id: Id, buffer: &mut Cow<Self::State>, (): &(), out: &mut Out<Self>) {
        // Without this: mutant job_requeued_without_processing.
        if let Some(Handle { number, job }) = buffer.to_mut().pop_front() {
            out.indicate(id, Indication::Processed(number, (self.process)(job)));
        }
        // Without this: mutant stops_after_one_job.
        if !buffer.is_empty() {
            out.set_timer((), Duration::ZERO..Duration::ZERO);
        }
    }

    fn name(&self) -> String {
        "Job handler".to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Process;
    use crate::step::Input;

    #[test]
    fn the_timer_is_set_once_for_each_job() {
        let mut handler = Process::new(JobHandler::asynchronous(|job: u8| job, 2), 0, 1);
        let handle = |number| Input::Request(Handle { number, job: 0 });
        let inputs = [handle(1), handle(2), Input::Timeout(()), Input::Timeout(())];
        let is_set = inputs.map(|input| format!("{:?}", handler.step(input).changes).contains("0ns..0ns"));
        assert_eq!(is_set, [true, false, true, false]);
    }
}
