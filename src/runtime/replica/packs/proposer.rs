//! Packs for a node whose actor applies the commands itself, as that of the key-value server does.
//!
//! A pack is one request, but each of its commands is an entry of its own. A common entry made the server only a few
//! percent faster, and its store could then not return to the previous release.

use super::Packable;
use super::intake::{Intake, OpenProposals};
use super::pack::{Call, Results};
use crate::consensus::raft::{Indication, Request, StateMachine, WINDOW};
use crate::runtime::env::{self, lock};
use crate::runtime::node::{self, Handle};
use crate::runtime::replica::error::{Error, Outcome};
use crate::runtime::replica::limits::Limits;
use crate::runtime::replica::shared::call::Kind;
use std::collections::{BTreeMap, VecDeque};
use std::iter;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use tokio::time::{Instant, timeout_at};

/// The number of commands after which a request takes no further pack. The log refuses the whole request unless all of
/// it fits its window.
const BATCH: usize = WINDOW / 4;

/// The reason why a proposal has no output. It is exhaustive, so that the server must choose a status for a new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unanswered {
    /// The log has no leader or no room. The command had no effect.
    TooEarly,
    /// The node cannot save. The command had no effect.
    Suspended,
    /// The deadline has passed, or the node has stopped, before the command was submitted.
    NotSubmitted,
    /// The command may have taken effect, or may do so later.
    Unknown,
}

struct Proposal<M: StateMachine>(M::Command);

impl<M: StateMachine> Packable for Proposal<M> {
    type Reply = Result<M::Output, Unanswered>;

    fn kind(&self) -> Kind {
        Kind::Proposal
    }

    fn may_share_request(&self) -> bool {
        true
    }

    fn weight(&self) -> u64 {
        M::weight(&self.0)
    }

    fn failed(error: Error) -> Self::Reply {
        Err(if error.outcome() == Outcome::NotApplied { Unanswered::NotSubmitted } else { Unanswered::Unknown })
    }
}

/// Gives the commands that wait for the node's next round to the log, and passes on its answers.
pub struct Proposer<M: StateMachine> {
    node: Handle<Request<M::Command>, Indication<M::Output>>,
    intake: Arc<Intake<Proposal<M>>>,
    /// The calls whose commands the log has, by request number.
    submitted: Mutex<BTreeMap<u64, Call<Proposal<M>>>>,
}

impl<M: StateMachine> Proposer<M> {
    /// Takes over the node's indications until it stops. `numbers` counts all requests to the node.
    pub fn start(node: Handle<Request<M::Command>, Indication<M::Output>>, numbers: Arc<AtomicU64>) -> Arc<Self> {
        let intake = Intake::new(Limits::default());
        intake.start_packing_commands();
        let proposer = Arc::new(Proposer { node, intake, submitted: Mutex::default() });
        env::spawn(proposer.intake.clone().relay());
        env::spawn(proposer.clone().pass_on_answers());
        proposer.node.spawn(proposer.clone().submit_until_stopped(numbers));
        proposer
    }

    /// Returns the output of a command. One that was submitted keeps its room until the log has answered it.
    ///
    /// # Errors
    ///
    /// See [`Unanswered`].
    pub async fn propose(&self, command: M::Command, deadline: Instant) -> Result<M::Output, Unanswered> {
        let mut answer = self.intake.add(Proposal(command)).ok_or(Unanswered::NotSubmitted)?;
        if let Ok(reply) = timeout_at(deadline, &mut answer).await {
            return reply;
        }
        answer.fail(&Error::Unavailable("the deadline has passed".into()));
        // A pack that finds no room would otherwise stay after its callers have left.
        self.intake.sweep();
        answer.await
    }

    /// Returns the number of callers that wait.
    pub fn pending(&self) -> usize {
        self.intake.waiting_calls()
    }

    async fn submit_until_stopped(self: Arc<Self>, numbers: Arc<AtomicU64>) {
        tokio::select! {
            biased;
            _ = self.node.stopped() => {}
            () = self.submit(&numbers) => {}
        }
    }

    async fn submit(&self, numbers: &AtomicU64) {
        let mut packs = VecDeque::new();
        loop {
            if packs.is_empty() {
                self.intake.changed().await;
            }
            self.node.next_round().await;
            packs.extend(self.intake.take(OpenProposals::Take));
            let mut commands = Vec::new();
            let mut calls = Vec::new();
            while commands.len() < BATCH
                && let Some(mut pack) = packs.pop_front()
            {
                pack.submit(|proposals| commands.extend(proposals.iter().map(|proposal| proposal.0.clone())));
                calls.extend(pack.into_calls());
            }
            if !commands.is_empty() {
                self.request(numbers.fetch_add(commands.len() as u64, Relaxed), commands, calls).await;
            }
        }
    }

    async fn request(&self, number: u64, commands: Vec<M::Command>, calls: Vec<Call<Proposal<M>>>) {
        let numbers = number..number + commands.len() as u64;
        // The answers may arrive before the request returns.
        lock(&self.submitted).extend(numbers.clone().zip(calls));
        if let Err(error) = self.node.request(Request::ProposeAll { number, commands }).await {
            let is_suspended = matches!(error, node::Error::Suspended(_));
            let reason = if is_suspended { Unanswered::Suspended } else { Unanswered::Unknown };
            self.answer(numbers.map(|number| (number, Err(reason))));
        }
    }

    /// The stream also has the answers to other calls whose callers have stopped waiting. They are dropped.
    async fn pass_on_answers(self: Arc<Self>) {
        let mut indications = self.node.indications();
        while let Some(first) = indications.next().await {
            let further = iter::from_fn(|| indications.try_next()).take(WINDOW);
            self.answer(iter::once(first).chain(further).map(|it| (it.number(), reply_in(it))));
        }
        self.intake.close(self.node.stopped().await.into());
        lock(&self.submitted).clear();
    }

    fn answer(&self, replies: impl Iterator<Item = (u64, Result<M::Output, Unanswered>)>) {
        let mut results = Results::default();
        let mut submitted = lock(&self.submitted);
        for (number, reply) in replies {
            if let Some(call) = submitted.remove(&number) {
                results.add(call, reply);
            }
        }
        drop(submitted);
        results.deliver();
    }
}

fn reply_in<O>(indication: Indication<O>) -> Result<O, Unanswered> {
    match indication {
        Indication::Applied { output, .. } => Ok(output),
        refusal if refusal.is_too_early() => Err(Unanswered::TooEarly),
        // A snapshot has covered the command.
        _ => Err(Unanswered::Unknown),
    }
}
