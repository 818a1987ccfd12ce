//! MapReduce. An operation is one map task, and the operations in flight form one job with one partition.

use crate::Value;
use crate::workloads::{Clients, Workload};
use std::time::Duration;
use synod::map_reduce::{Coordinator, Job, Outcome, Worker, coordinator, worker};
use synod::stack::{Either, Role};

type Request = Either<coordinator::Request<(), Value>, worker::Finish<Value>>;
type Indication = Either<coordinator::Indication<(), Value>, worker::Indication<(), Value>>;

pub(crate) fn process(id: usize) -> Role<Coordinator<(), Value>, Worker<(), Value>> {
    let second = Duration::from_secs(1);
    if id == 0 {
        Role::First(Coordinator::new(5 * second, 10 * second))
    } else {
        Role::Second(Worker::new(0.into(), second))
    }
}

/// Submits the operations that have started as one job.
#[derive(Default)]
pub(crate) struct Jobs {
    splits: Vec<Value>,
    /// The number and the size of the running job.
    running: (u64, u64),
}

impl Workload<Request, Indication> for Jobs {
    fn start(&mut self, number: u64, clients: &mut Clients<Request>) {
        self.splits.push(Value(number));
        // Operations start together, and every load's operation count is a multiple of `in_flight`.
        if self.splits.len() as u64 == clients.in_flight {
            let job = Job { program: (), splits: self.splits.drain(..).collect(), partitions: 1 };
            clients.requests.push_back((0, Either::First(coordinator::Request::Submit(job))));
        }
    }

    fn indicated(&mut self, id: usize, indication: Indication, clients: &mut Clients<Request>) {
        match indication {
            Either::First(coordinator::Indication::Started { number, job }) => {
                self.running = (number, job.splits.len() as u64);
            }
            Either::First(coordinator::Indication::Ended(_)) => {
                clients.requests.push_back((id, Either::First(coordinator::Request::Acknowledge(self.running.0))));
                clients.finished += self.running.1;
            }
            Either::Second(worker::Indication::Run(assignment)) => {
                let outcome = Outcome::Done(Value(assignment.inputs.iter().map(|input| input.0).sum()));
                clients
                    .requests
                    .push_back((id, Either::Second(worker::Finish { attempt: assignment.attempt, outcome })));
            }
            _ => {}
        }
    }
}
