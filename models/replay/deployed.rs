//! Checks recordings with the actors in the table of deployments.

use crate::problem::{self, Entry};
use crate::specification::embed_specifications;
use crate::{Judge, Judgement, Verdict};
use synod::link::perfect::PerfectLinks;
use synod::patch::Patch;
use synod::runtime::Runnable;
use synod::runtime::record::Saving;
use synod::runtime::replay::{Comparison, Error, Records, Replayed, Unmerged, observe, replay_with};
use synod::stack::linked;
use synod_nodes::problem::Problem;
use synod_nodes::{Deployment, Links, deployments};

/// Returns a checker for each algorithm in the table. It prefers its counterpart among `protocols`, if there is one.
pub(crate) fn judges(mut protocols: Vec<Box<dyn Judge>>) -> Vec<Box<dyn Judge>> {
    let deployments = deployments();
    let algorithms = deployments.chunk_by(|one, other| one.algorithm == other.algorithm);
    let judge = |rows: &[Deployment]| {
        let protocol = protocols.iter().position(|judge| judge.algorithm() == rows[0].algorithm);
        let protocol = protocol.map(|place| protocols.swap_remove(place));
        Box::new(Deployed { rows: rows.to_vec(), protocol }) as Box<dyn Judge>
    };
    algorithms.map(judge).collect()
}

struct Deployed {
    rows: Vec<Deployment>,
    protocol: Option<Box<dyn Judge>>,
}

impl Judge for Deployed {
    fn algorithm(&self) -> &'static str {
        self.rows[0].algorithm
    }

    fn judge(&self, records: &Records, steps: usize) -> Result<Judgement, Error> {
        embed_specifications();
        let Some(protocol) = &self.protocol else { return self.by_table(records, steps) };
        let first = protocol.judge(records, steps);
        if is_judged(&first) && !has_ended_early(&first, steps) {
            return first;
        }
        let second = self.by_table(records, steps);
        if is_judged(&first) {
            let says_more = is_judged(&second) && !has_ended_early(&second, steps);
            return if says_more { second } else { first };
        }
        if is_judged(&second) { second } else { closer(first, second) }
    }
}

impl Deployed {
    /// Checks with the first form of the actor that reproduces the recording, or else with the closest one.
    fn by_table(&self, records: &Records, steps: usize) -> Result<Judgement, Error> {
        let forms = self.rows.iter().flat_map(|row| {
            let links: &[Links] = match row.links {
                Links::Transport => &[Links::Transport],
                Links::Perfect => &[Links::Perfect, Links::Transport, Links::Ordered],
                Links::Ordered => &[Links::Ordered, Links::Transport, Links::Perfect],
            };
            links.iter().map(move |links| (row, *links, true))
        });
        let machines = self.rows.iter().filter(|row| matches!(row.problem, Problem::StateMachine(_)));
        let mut closest = None;
        for (row, links, indications) in forms.chain(machines.map(|row| (row, row.links, false))) {
            let judgement = replay(row, links, indications, records).map(|nodes| {
                let spec = if !is_same(&nodes) {
                    Verdict::NotJudged(format!("the recordings do not match the actor {}", one_line(row.source)))
                } else if !indications {
                    Verdict::NotJudged("the indications come from an unknown state machine".to_string())
                } else {
                    by_problem(row.problem, records, steps)
                };
                Judgement { nodes, spec }
            });
            if judgement.as_ref().is_ok_and(|judgement| is_same(&judgement.nodes)) {
                return judgement;
            }
            closest = Some(match closest {
                Some(earlier) => closer(earlier, judgement),
                None => judgement,
            });
        }
        closest.expect("an algorithm has a row")
    }
}

fn one_line(source: &str) -> String {
    source.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn is_same(nodes: &[Replayed]) -> bool {
    nodes.iter().all(|node| node.difference.is_none())
}

fn is_judged(judgement: &Result<Judgement, Error>) -> bool {
    judgement.as_ref().is_ok_and(|judgement| !matches!(judgement.spec, Verdict::NotJudged(_)))
}

/// Returns whether a specification has allowed the start of the run, and then reached a limit of its own.
fn has_ended_early(judgement: &Result<Judgement, Error>, max_steps: usize) -> bool {
    let Ok(Judgement { spec: Verdict::Judged { steps, taken, report, .. }, .. }) = judgement else { return false };
    report.refusal.is_none() && *steps < max_steps.min(*taken)
}

/// Returns the result that explains more of the records; the first, if they explain as much.
fn closer(first: Result<Judgement, Error>, second: Result<Judgement, Error>) -> Result<Judgement, Error> {
    let explained = |judgement: &Result<Judgement, Error>| match judgement {
        Ok(Judgement { nodes, .. }) => (is_same(nodes), nodes.iter().map(|node| node.steps).sum()),
        Err(_) => (false, 0),
    };
    if explained(&first) < explained(&second) { second } else { first }
}

fn replay(row: &Deployment, links: Links, indications: bool, records: &Records) -> Result<Vec<Replayed>, Error> {
    fn all<A: Runnable<Storage: Patch>>(
        records: &Records,
        indications: bool,
        actor: impl Fn(usize, usize) -> A,
    ) -> Result<Vec<Replayed>, Error> {
        let comparison = Comparison::from(Saving::changes()).without_durations();
        let comparison = if indications { comparison } else { comparison.without_indications() };
        records.nodes.iter().map(|record| replay_with(record, |n| actor(n, record.node), comparison)).collect()
    }

    row.types.select();
    let actor = row.actor;
    match links {
        Links::Transport => all(records, indications, actor),
        Links::Perfect => all(records, indications, |n, id| linked(actor(n, id), PerfectLinks::new())),
        Links::Ordered => all(records, indications, |n, id| linked(actor(n, id), PerfectLinks::new().in_order())),
    }
}

/// Checks the first requests and indications against the specification of the problem.
fn by_problem(problem: Problem, records: &Records, steps: usize) -> Verdict {
    let observations = match observe(records) {
        Ok(observations) => observations,
        Err(Unmerged::Incomplete(missing)) => return Verdict::NotJudged(missing),
        Err(impossible) => return Verdict::Impossible(impossible.to_string()),
    };
    let entries = observations.iter().enumerate();
    let history: Vec<_> = entries.map(|(at, seen)| Entry { at, node: seen.node, event: seen.event.clone() }).collect();
    let place = |at: usize| observations[at].place.clone();
    match problem::check(problem, records.nodes.len(), &history, steps) {
        Ok(problem::Checked { report, events }) => {
            let refused = report.refusal.as_ref().map(|refusal| place(refusal.place));
            let crashes = problem::crashes(&history, events);
            Verdict::Judged { steps: events, taken: history.len(), crashes, report: Box::new(report), refused }
        }
        Err(problem::Unmapped::Unknown(why)) => Verdict::NotJudged(why.to_string()),
        Err(problem::Unmapped::Impossible(at, why)) => Verdict::Impossible(format!("{}: {why}", place(at))),
    }
}
