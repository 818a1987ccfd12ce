//! Runs the phases of a check of actors: the search, random walks or a swarm, and then the validations, liveness and
//! the report.

use super::assumptions::UNREAD_HISTORY;
use super::common::Common;
use super::findings::Findings;
use super::options::Options;
use super::quotient::Auditor;
use super::refused::refuse;
use super::report::{Limit, Report, Walks, overall};
use super::selection::{Scope, Selection};
use super::share::{Explored, Share};
use super::source::Source;
use super::{boundary, determinism, goals, livelock, liveness, quotient, swarm, treatment, walk, witnesses};
use crate::system::Kind;
use synod_platform::time::Instant;

/// The first search expands this many states before it gives way to a better one. Further breaches turn up meanwhile,
/// each of which would otherwise cost another search.
const FIRST_STATES: usize = 1 << 12;

pub(super) fn explore(source: &dyn Source, options: &Options, scope: &Scope, skips_boundary: bool) -> Report {
    search(source, options, scope, skips_boundary).2
}

/// Searches for all properties, and passes the states and the report to `then`.
pub(super) fn search_then<T>(
    source: &dyn Source,
    options: &Options,
    skips_boundary: bool,
    then: impl FnOnce(&Common<'_>, &Explored, Report) -> T,
) -> T {
    let (common, explored, report) = search(source, options, &Scope::default(), skips_boundary);
    then(&common, &explored, report)
}

fn search<'a>(
    source: &'a dyn Source,
    options: &'a Options,
    scope: &Scope,
    skips_boundary: bool,
) -> (Common<'a>, Explored, Report) {
    refuse_nonsense(source);
    let started = Instant::now();
    let mut least_states = FIRST_STATES;
    loop {
        let postponed = treatment::prepare_search(source);
        let mut common = Common::new(source, options, options.thread_count());
        common.started = started;
        common.skips_boundary = skips_boundary;
        common.least_states = least_states;
        let selection = Selection::apply(scope, &mut common.conditions);
        let selection = selection.retain(&mut common.conditions, &|property| !postponed.contains(&property));
        let explored = common.explore(&selection);
        if !must_repeat(&common, &explored) {
            let mut report = report(&common, &selection, &explored, started);
            if !postponed.is_empty() {
                witnesses::add(&mut report, &common, &explored, scope, &postponed);
            }
            return (common, explored, report);
        }
        // Each search is at least twice as large as the last, unless it is complete.
        least_states = least_states.max(2 * explored.shares.iter().map(|share| share.orbits.0).sum::<usize>());
        Auditor::new(source).expect("only a source with dead messages is searched again").revise();
    }
}

/// Returns whether a search has treated ignored messages in a way that could make its report wrong.
fn must_repeat(common: &Common<'_>, explored: &Explored) -> bool {
    // A search that has run out of time or room claims only that the states it has found are reachable.
    let claims_little = common.limit().is_some_and(|limit| limit != Limit::Depth)
        && !explored.shares.iter().any(|share| share.has_violation(&common.conditions.properties));
    treatment::is_outdated(common.source) || (treatment::is_refuted(common.source) && !claims_little)
}

pub(super) fn explore_at_random(source: &dyn Source, options: &Options, scope: &Scope, walks: Walks) -> Report {
    refuse_nonsense(source);
    let started = Instant::now();
    treatment::prepare_sampling(source);
    let mut common = Common::new(source, options, 1);
    let selection = Selection::apply(scope, &mut common.conditions);
    let (explored, mut walked) = walk::walk(&common, &selection, walks);
    let report = report(&common, &selection, &explored, started);
    treatment::prepare_search(source);
    walked.has_dead_messages = walk::has_dead_messages(source, &explored.visited);
    Report { walked: Some(walked), ..report }
}

pub(super) fn explore_in_swarm(source: &dyn Source, options: &Options, scope: &Scope, searches: Walks) -> Report {
    refuse_nonsense(source);
    let started = Instant::now();
    treatment::prepare_sampling(source);
    let mut common = Common::new(source, options, options.thread_count());
    let selection = Selection::apply(scope, &mut common.conditions);
    let swarm::Swarmed { explored, walked, states } = swarm::swarm(&common, &selection, searches);
    Report {
        unique: states,
        orbits: None,
        depth: walked.longest + 1,
        bytes_per_state: 0.0,
        threads: common.threads,
        walked: Some(walked),
        ..report(&common, &selection, &explored, started)
    }
}

fn refuse_nonsense(source: &dyn Source) {
    let of_rules = source.rules().contradiction().map(str::to_string);
    if let Some(why) = of_rules.or_else(|| source.reduction().contradiction(source.rules(), &source.conditions())) {
        refuse(why, "");
    }
}

fn report(common: &Common<'_>, selection: &Selection, explored: &Explored, started: Instant) -> Report {
    let Common { source, options, conditions, .. } = common;
    let Explored { visited, shares } = explored;
    let unique = visited.count();
    if unique == 0 && common.limit().is_none() {
        let method = if source.has_model_boundary() { "within_boundary" } else { "explore_while" };
        refuse(format!("a state constraint excludes the initial state: relax `{method}`"), "");
    }
    let mut findings = Findings { source: *source, selection, explored, limit: common.limit(), live: Vec::new() };
    let (quiescent, mut assumptions) = (shares.iter().any(|share| share.quiescent), source.assumptions());
    determinism::replay(common.source, &|| common.limit().is_none());
    assumptions.push(determinism::ASSUMPTION.to_string());
    assumptions.extend(quotient::validate_orbits(common, selection, explored));
    assumptions.extend(selection.assumption());
    if !source.records_history() {
        assumptions.push(UNREAD_HISTORY.to_string());
    }
    if findings.is_complete() {
        assumptions.extend(boundary::assumption(conditions, shares.iter().map(|share| &share.boundary)));
        let has_finally = conditions.properties.contains(&Kind::Finally);
        let may_livelock = has_finally && quiescent && !livelock::is_ruled_out(common, explored);
        if may_livelock || conditions.properties.iter().any(|kind| kind.is_liveness()) {
            findings.live = liveness::judge(common, explored, may_livelock);
        }
        if source.has_model_boundary() {
            goals::verify_before_boundary(common, explored, &mut findings.live);
        }
    }
    let properties = findings.properties(options.trace.as_deref());
    Report {
        verdict: overall(&properties, common.limit()),
        properties,
        unique: unique as u64,
        interchangeable: source.reduction().interchangeable(),
        orbits: orbits(shares, unique).filter(|_| source.reduction().interchangeable() > 0),
        generated: shares.iter().map(|share| share.generated).sum(),
        depth: if unique == 0 { 0 } else { shares[0].levels.len() },
        time: started.elapsed(),
        bytes_per_state: visited.bytes() as f64 / unique.max(1) as f64,
        threads: shares.len(),
        assumptions,
        limit: common.limit(),
        handler_calls: source.calls().of_handlers(),
        cells: source.sizes(),
        quiescent,
        panic: shares.iter().find_map(|share| share.panic.clone()),
        walked: None,
    }
}

/// Returns the number of states that the classes found represent, if each class was examined.
fn orbits(shares: &[Share], unique: usize) -> Option<u128> {
    let visited: usize = shares.iter().map(|share| share.orbits.0).sum();
    (visited == unique).then(|| shares.iter().fold(0, |sum, share| share.orbits.1.saturating_add(sum)))
}
