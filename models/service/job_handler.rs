//! The systems of [`synod::service::job_handler`].

use synod::service::job_handler::{Handle, Indication, JobHandler};
use synod::system::{Limit, Network, Observation, Script, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for the job handler.
pub fn algorithm() -> Algorithm {
    Algorithm::new("job_handler")
        .family("service")
        .summary("job handler: confirms each job, after processing it or after buffering it")
        .cases(Systems::all())
        .conformance("Jobs.tla", suite)
        .known_as("job handler", &["jobs"])
        .view(|p| Picture::new("handler").row("jobs", **p))
}

const PROCESSED: &str = "every confirmed job is processed";

systems! {
    /// three jobs, and the process may restart: a confirmed job has been processed
    synchronous: verified(36, synchronous());
    /// three jobs, and a buffer for two
    asynchronous: verified(12, asynchronous());
    /// five jobs, a buffer for two, and a restart: every job confirmed after the restart is eventually processed
    restarts: verified(424, restarts());
    /// the asynchronous handler crashes: expects that a confirmed job is never processed
    lost_job: violated(14, PROCESSED, 2, asynchronous().crash_stop(1));
    /// forty jobs, with any number of restarts
    soak: soak(soaked());
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let held = |handler, jobs| {
        let conformance = Conformance::new("Jobs", "MCJobs", system(handler, jobs), |view| {
            let Jobs { confirmed, refused, processed, .. } = view.history;
            let numbers = |jobs: &[u64]| set(jobs.iter().copied().map(number));
            variables([
                ("submitted", numbers(&Vec::from_iter(1..=view.history.submitted))),
                ("confirmed", numbers(confirmed)),
                ("refused", numbers(refused)),
                ("processed", numbers(processed)),
            ])
        });
        conformance.one_after_another(&["processed", "confirmed", "refused"]).constant("Jobs", number(jobs))
    };
    let mut suite = Suite::in_full_view(held(buffering(), 3).taking(19), held(buffering(), 8));
    suite.sampled.push(held(JobHandler::synchronous(double), 8));
    suite
}

/// The history: the numbers of the jobs in each kind of indication.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Jobs {
    submitted: u64,
    confirmed: Vec<u64>,
    refused: Vec<u64>,
    /// A job with a wrong result counts as job 0, which does not exist.
    processed: Vec<u64>,
    has_crashed: bool,
    /// The jobs that were waiting at the last crash.
    may_be_lost: Vec<u64>,
}

impl Jobs {
    fn observe(&mut self, seen: &Observation<Handle<u64>, Indication<u64>>) {
        match *seen {
            Observation::Request { request: Handle { number, .. }, .. } => self.submitted = number,
            Observation::Indication { indication: Indication::Confirmed(job), .. } => self.confirmed.push(job),
            Observation::Indication { indication: Indication::Refused(job), .. } => self.refused.push(job),
            Observation::Indication { indication: Indication::Processed(job, result), .. } => {
                self.processed.push(if result == double(job) { job } else { 0 });
            }
            Observation::Crash { .. } => (self.has_crashed, self.may_be_lost) = (true, self.waiting()),
            _ => {}
        }
    }

    fn are_processed(&self) -> bool {
        self.waiting().is_empty()
    }

    fn waiting(&self) -> Vec<u64> {
        self.confirmed.iter().copied().filter(|job| !self.processed.contains(job)).collect()
    }
}

type Handler = JobHandler<u64, u64>;

fn double(job: u64) -> u64 {
    2 * job
}

fn buffering() -> Handler {
    JobHandler::asynchronous(double, 2)
}

fn system(handler: Handler, jobs: u64) -> System<Handler, Jobs> {
    System::new([handler])
        .script(0, Script::at_any_time((1..=jobs).map(|number| Handle { number, job: number })))
        .observing(Jobs::default(), Jobs::observe)
        .always("each job is confirmed or refused at once")
        .history(|jobs| jobs.has_crashed || (jobs.confirmed.len() + jobs.refused.len()) as u64 == jobs.submitted)
        .always("only accepted jobs are processed, once and in order")
        .history(|jobs| {
            let is_accepted = |job| (1..=jobs.submitted).contains(job) && !jobs.refused.contains(job);
            jobs.processed.is_sorted_by(|one, next| one < next) && jobs.processed.iter().all(is_accepted)
        })
        .always("at most two jobs wait")
        .processes(|processes| processes.states().all(|(_, buffer)| buffer.len() <= 2))
        .sometimes("every job is processed")
        .history(move |seen| seen.processed.len() as u64 == jobs)
}

fn synchronous() -> System<Handler, Jobs> {
    system(JobHandler::synchronous(double), 3)
        .network(Network::unordered().loss(Limit::Unlimited))
        .crash_recovery(1)
        .always(PROCESSED)
        .history(Jobs::are_processed)
}

fn restarts() -> System<Handler, Jobs> {
    let is_settled = |jobs: &Jobs| jobs.waiting() == jobs.may_be_lost;
    let system = system(buffering(), 5).network(Network::unordered().loss(Limit::Unlimited));
    let system = system.crash_recovery(1).fair_recovery();
    system.eventually_always("a job is lost only in a crash").history(is_settled)
}

fn asynchronous() -> System<Handler, Jobs> {
    system(buffering(), 3)
        .finally(PROCESSED)
        .history(Jobs::are_processed)
        .sometimes("a job is refused")
        .history(|jobs| !jobs.refused.is_empty())
}

fn soaked() -> System<Handler, Jobs> {
    soak::restarting(system(buffering(), 40).without_property("every job is processed"))
        .network(Network::unordered().fair_loss())
        .eventually_always("a job is lost only in a crash")
        .history(|jobs| jobs.waiting() == jobs.may_be_lost)
}
