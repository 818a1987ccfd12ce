//! Decides the `sometimes` properties that read the messages in flight, after the main search.
//!
//! Such a property needs all messages, and every step that consumes one. That can multiply the states by hundreds, but
//! only until the property is satisfied. So the main search leaves it out, and a second search looks for it alone.

use super::common::Common;
use super::findings::Findings;
use super::options::Options;
use super::report::{Limit, Report, Verdict, overall};
use super::selection::{Scope, Selection};
use super::share::Explored;
use super::treatment;
use crate::system::Kind;
use std::collections::BTreeSet;

/// Adds the `postponed` properties to the report of the `main` search. The counts remain those of that search.
pub(super) fn add(
    report: &mut Report,
    main: &Common<'_>,
    explored: &Explored,
    scope: &Scope,
    postponed: &BTreeSet<usize>,
) {
    let source = main.source;
    let bound = last_level(main, explored, scope).map(|level| level + 1).or(main.limit().map(|_| report.depth));
    let options = Options { max_depth: bound.or(main.options.max_depth), ..main.options.clone() };
    treatment::prepare_plain_search(source);
    let mut common = Common::new(source, &options, main.threads);
    common.started = main.started;
    common.skips_boundary = true;
    let selection = Selection::apply(scope, &mut common.conditions);
    let selection = selection.retain(&mut common.conditions, &|property| postponed.contains(&property)).seeking();
    let explored = common.explore(&selection);
    let limit = common.limit();
    let findings = Findings { source, selection: &selection, explored: &explored, limit, live: Vec::new() };
    let mut found = findings.properties(options.trace.as_deref());
    treatment::prepare_search(source);

    let [panics, main_panics] = [&mut found, &mut report.properties].map(|all| all.pop().expect("it is \"no panic\""));
    if found.iter().any(|property| property.verdict == Verdict::Incomplete) {
        report.limit = report.limit.or(limit.filter(|limit| *limit != Limit::Depth || bound.is_none()));
    }
    let mut others = std::mem::take(&mut report.properties).into_iter();
    let mut found = found.into_iter();
    let selected = Selection::apply(scope, &mut source.conditions());
    for index in (0..main.conditions.properties.len()).filter(|index| selected.contains(*index)) {
        report.properties.extend(if postponed.contains(&index) { found.next() } else { others.next() });
    }
    let is_earlier = panics.steps.is_some_and(|steps| main_panics.steps.is_none_or(|other| steps < other));
    if is_earlier {
        report.panic = explored.shares.iter().find_map(|share| share.panic.clone());
    }
    let knows_more = is_earlier || (panics.verdict, main_panics.verdict) == (Verdict::Verified, Verdict::Incomplete);
    report.properties.push(if knows_more { panics } else { main_panics });
    report.verdict = overall(&report.properties, report.limit);
    report.time = main.started.elapsed();
}

/// Returns the level with which a violation would have ended a single search for all properties.
fn last_level(main: &Common<'_>, explored: &Explored, scope: &Scope) -> Option<usize> {
    let kinds = &main.conditions.properties;
    let ends_search =
        |index: &usize| kinds.get(*index).is_none_or(|kind| *kind != Kind::Sometimes && !scope.keeps_going);
    (0..=kinds.len()).filter(ends_search).filter_map(|index| explored.deciding_level(index)).min()
}
