//! `synod check-history`: checks a history of client operations against a consistency model.

mod events;
mod eventual;
mod picture;
mod read;
mod store;

use crate::args::{self, Consistency};
use crate::exit::{Exit, Refusal};
use crate::output::Output;
use crate::svg_file::SvgFile;
use crate::text::counted;
use picture::Bar;
use read::{History, Lines};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::path::Path;
use store::{Access, Store, Told, Value};
use synod::consistency::models::{Finding, Model, Recorded, Violation, judge_within};

/// The positions for each operation in a first, short search.
const GLANCE: u64 = 4;

/// The result, as `--json` prints it.
#[derive(Serialize)]
struct Row {
    model: &'static str,
    /// "satisfied", "violated" or "undecided".
    verdict: &'static str,
    operations: usize,
    clients: usize,
    /// The line with the answer that ends the shortest part that violates the model.
    line: Option<usize>,
    /// The operations that violate the model by themselves.
    concerned: Vec<Concerned>,
}

#[derive(Serialize)]
struct Concerned {
    client: u64,
    operation: String,
    called: usize,
    answered: Option<usize>,
}

/// Judges a history.
pub fn run(args: &args::Judge, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let svg = args.svg.as_deref().map(SvgFile::open).transpose()?;
    let name = if args.file == Path::new("-") { "standard input".to_string() } else { args.file.display().to_string() };
    let refusal = |why: String| Refusal(format!("{}: {why}", name.escape_debug()));
    let bytes = if args.file == Path::new("-") {
        let mut bytes = Vec::new();
        io::stdin().read_to_end(&mut bytes).map(|_| bytes)
    } else {
        std::fs::read(&args.file)
    };
    let history = read::read(&bytes.map_err(|error| refusal(error.to_string()))?).map_err(refusal)?;
    let finding = match args.model {
        Consistency::Ordered(model) => judge(&history, model, args.positions),
        Consistency::Eventual => eventual::check(&history, args.positions),
    };
    let finding = finding.map_err(refusal)?;
    let row = row(args.model, &history, &finding);
    let exit = match &finding {
        Finding::Satisfied => Exit::Fine,
        Finding::Violated(_) => Exit::NotSo,
        _ => Exit::Incomplete,
    };
    let bars = match &finding {
        Finding::Violated(violation) => bars(&history, violation),
        _ => Vec::new(),
    };
    if args.json {
        out.json(&row);
    } else {
        tell(&row, &bars, args.positions, out);
    }
    match svg {
        Some(file) if !bars.is_empty() => file.write(&picture::svg(&bars))?,
        Some(_) => out.remark("no violation was found, so no SVG was written"),
        None => {}
    }
    Ok(exit)
}

/// Judges each group of keys by itself that operations connect, where the model allows that; all of them together where
/// it does not.
fn judge(history: &History, model: Model, positions: u64) -> Result<Finding, String> {
    let judge = |group: &[usize], positions| {
        let some: Vec<Recorded<Store>> = group.iter().map(|place| history.operations[*place].clone()).collect();
        judge_within(&Store::default(), &some, model, positions).map_err(|error| error.to_string())
    };
    let (mut found, mut groups) = (Finding::Satisfied, groups(history, model));
    // A glance at each comes first, so that a hard one does not hold up the verdict that an easy one gives.
    if groups.len() > 1 {
        for group in std::mem::take(&mut groups) {
            match judge(&group, positions.min(GLANCE * group.len() as u64))? {
                Finding::Satisfied => {}
                Finding::Violated(_) => {
                    groups = vec![group];
                    break;
                }
                _ => groups.push(group),
            }
        }
    }
    for group in groups {
        match judge(&group, positions)? {
            Finding::Violated(Violation { until, is_shortest, concerned }) => {
                let concerned = concerned.into_iter().map(|place| group[place]).collect();
                return Ok(Finding::Violated(Violation { until: group[until], is_shortest, concerned }));
            }
            Finding::Satisfied => {}
            undecided => found = undecided,
        }
    }
    Ok(found)
}

fn groups(history: &History, model: Model) -> Vec<Vec<usize>> {
    let is_local = matches!(model, Model::Linearizable | Model::StrictlySerializable | Model::Regular | Model::Safe);
    if is_local { connected(history) } else { vec![(0..history.operations.len()).collect()] }
}

/// Partitions the operations so that no two groups share a key.
fn connected(history: &History) -> Vec<Vec<usize>> {
    let mut groups: Vec<(BTreeSet<&Value>, Vec<usize>)> = Vec::new();
    let mut of_key: BTreeMap<&Value, usize> = BTreeMap::new();
    for (place, recorded) in history.operations.iter().enumerate() {
        let keys: BTreeSet<&Value> = recorded.operation.iter().map(Access::key).collect();
        let met: BTreeSet<usize> = keys.iter().filter_map(|key| of_key.get(*key).copied()).collect();
        let into = met.first().copied().unwrap_or_else(|| {
            groups.push(Default::default());
            groups.len() - 1
        });
        let others: Vec<_> =
            met.into_iter().filter(|group| *group != into).map(|group| std::mem::take(&mut groups[group])).collect();
        let group = &mut groups[into];
        group.0.extend(keys);
        group.1.push(place);
        for (keys, places) in others {
            group.0.extend(keys);
            group.1.extend(places);
        }
        group.0.iter().for_each(|key| _ = of_key.insert(*key, into));
    }
    let mut groups: Vec<Vec<usize>> =
        groups.into_iter().map(|(_, places)| places).filter(|places| !places.is_empty()).collect();
    groups.iter_mut().for_each(|places| places.sort_unstable());
    groups
}

fn row(model: Consistency, history: &History, finding: &Finding) -> Row {
    let (verdict, line, concerned) = match finding {
        Finding::Satisfied => ("satisfied", None, &[][..]),
        Finding::Violated(violation) => ("violated", history.lines[violation.until].answered, &violation.concerned[..]),
        _ => ("undecided", None, &[][..]),
    };
    let concerned = concerned.iter().map(|place| {
        let Lines { called, answered } = history.lines[*place];
        Concerned {
            client: history.operations[*place].client,
            operation: in_words(&history.operations[*place]),
            called,
            answered,
        }
    });
    let clients: BTreeSet<u64> = history.operations.iter().map(|recorded| recorded.client).collect();
    Row {
        model: model.name(),
        verdict,
        operations: history.operations.len(),
        clients: clients.len(),
        line,
        concerned: concerned.collect(),
    }
}

fn tell(row: &Row, bars: &[Bar], positions: u64, out: &mut Output<'_>) {
    let of = format!("{} by {}", counted(row.operations as u64, "operation"), counted(row.clients as u64, "client"));
    match row.verdict {
        "satisfied" => out.line(format_args!("{}: {of}", row.model)),
        "violated" => {
            let line = row.line.unwrap_or_default();
            let reason = if row.model == Consistency::Eventual.name() {
                "no order of the updates gives these final reads"
            } else {
                "no valid order exists for these operations"
            };
            out.line(format_args!("not {}: {reason} (as of line {line})\n", row.model));
            out.line(picture::text(bars).trim_end());
        }
        _ => {
            let positions = counted(positions, "state");
            out.line(format_args!(
                "undecided whether {}: the search of {of} exceeds {positions}; raise --max-states",
                row.model
            ));
        }
    }
}

fn bars(history: &History, violation: &Violation) -> Vec<Bar> {
    let end = history.operations[violation.until].answered.as_ref().map_or(u64::MAX, |(at, _)| *at);
    let bar = |place: &usize| {
        let recorded = &history.operations[*place];
        let to = recorded.answered.as_ref().map(|(at, _)| *at).filter(|at| *at <= end);
        Bar { client: recorded.client, from: recorded.called, to, label: in_words(recorded) }
    };
    violation.concerned.iter().map(bar).collect()
}

fn in_words(recorded: &Recorded<Store>) -> String {
    let answers = recorded.answered.as_ref().map(|(_, answers)| answers);
    let parts = recorded.operation.iter().enumerate().map(|(place, access)| {
        let told = answers.and_then(|answers| answers.get(place));
        let key = match access.key() {
            Value::Nothing => String::new(),
            key => format!(" {key}"),
        };
        match (access, told) {
            (Access::Read(_), Some(Told::Value(value))) => format!("read{key}: {value}"),
            (Access::Read(_), _) => format!("read{key}"),
            (Access::Write(_, value), _) => format!("write{key} {value}"),
            (Access::Append(_, value), _) => format!("append{key} {value}"),
            (Access::CompareAndSet(_, expected, new), told) => {
                let refused = if told == Some(&Told::Refused) { ": refused" } else { "" };
                format!("cas{key} {expected} {new}{refused}")
            }
        }
    });
    parts.collect::<Vec<_>>().join(", ")
}
