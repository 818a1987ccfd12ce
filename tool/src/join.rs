//! `synod join`: combines the results of several shards into the output that a single machine would have printed.
//!
//! All shards are required, because a missing one might have found a violation.

mod errors;

use crate::exit::{Exit, Refusal};
use crate::output::Output;
use crate::shard::{Origin, Shared};
use crate::{args, check, simulate};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use synod_platform::text;

/// A line of a file.
struct Line {
    place: String,
    text: String,
}

impl Line {
    /// Parses the line.
    fn read<T: DeserializeOwned>(&self) -> Result<T, Refusal> {
        serde_json::from_str(&self.text)
            .map_err(|error| Refusal(format!("{} is not a shard result: {error}", self.place)))
    }
}

/// A line with the shard that it belongs to.
struct Part<'a> {
    line: &'a Line,
    origin: Origin,
}

/// The results of one shard, in order.
type Results<T> = Vec<(Exit, T)>;

/// Joins the results in the files, or on standard input.
pub fn run(args: &args::Join, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    // The content of a file may be anything, and a refusal must stay one line.
    let told = |Refusal(why): Refusal| Refusal(why.replace(char::is_control, "?"));
    read(args).and_then(|lines| join(&lines, out)).map_err(told)
}

fn read(args: &args::Join) -> Result<Vec<Line>, Refusal> {
    let mut lines = Vec::new();
    let standard_input = [PathBuf::from("-")];
    for file in if args.files.is_empty() { &standard_input } else { args.files.as_slice() } {
        match file.as_os_str() == "-" {
            true => lines_of("standard input", io::read_to_string(text::stream(io::stdin())), &mut lines)?,
            false => lines_of(&file.display().to_string(), text::read(file), &mut lines)?,
        }
    }
    Ok(lines)
}

fn join(lines: &[Line], out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let first = lines.first().ok_or_else(|| Refusal("nothing to join: the input is empty".to_string()))?;
    if errors::is_one(first)? {
        return errors::tell(lines, out);
    }
    let parts = lines.iter().map(part).collect::<Result<Vec<_>, Refusal>>()?;
    for part in &parts {
        refuse_stranger(part, &parts[0])?;
    }
    match parts[0].origin.command.split(' ').next() {
        Some("check") => tell::<check::Row>(&parts, out),
        Some("simulate") => tell::<simulate::Row>(&parts, out),
        _ => Err(Refusal(format!("{} comes from a command whose shards cannot be joined", first.place))),
    }
}

fn lines_of(name: &str, text: io::Result<String>, lines: &mut Vec<Line>) -> Result<(), Refusal> {
    let text = text.map_err(|error| Refusal(format!("cannot read {name}: {error}")))?;
    for (number, text) in (1..).zip(text.lines().map(str::trim)) {
        if !text.is_empty() {
            lines.push(Line { place: format!("{name}, line {number}"), text: text.to_string() });
        }
    }
    Ok(())
}

fn part(line: &Line) -> Result<Part<'_>, Refusal> {
    /// The fields that the results of all commands have in common.
    #[derive(Deserialize)]
    struct Any {
        shard: Option<Origin>,
    }
    let why = "has no shard information; produce the input with --shard and --json";
    let origin = line.read::<Any>()?.shard.ok_or_else(|| Refusal(format!("{} {why}", line.place)))?;
    Ok(Part { line, origin })
}

/// Refuses a line that does not belong to the same sharded run as the first, or whose fields are incomplete.
fn refuse_stranger(part: &Part<'_>, first: &Part<'_>) -> Result<(), Refusal> {
    let (one, other, place) = (&part.origin, &first.origin, &part.line.place);
    let differs = |one: String, other: String| {
        let of = format!("{place} is from {one}, but {} is from {other}", first.line.place);
        Err(Refusal(format!("the shards do not match: {of}")))
    };
    if one.version != other.version {
        return differs(format!("synod {}", one.version), format!("synod {}", other.version));
    }
    if one.command != other.command {
        let quoted = |command| format!("\"{} {command}\"", crate::output::program());
        return differs(quoted(&one.command), quoted(&other.command));
    }
    if one.share.of() != other.share.of() {
        return differs(format!("shard {}", one.share), format!("shard {}", other.share));
    }
    match exit(one) {
        Some(Exit::Interrupted) => Err(Refusal(format!("{place}: shard {} was interrupted; run it again", one.share))),
        Some(_) => Ok(()),
        None => Err(Refusal(format!("{place} has exit code {}, which is not valid for a shard", one.exit))),
    }
}

fn exit(origin: &Origin) -> Option<Exit> {
    let all = [Exit::Fine, Exit::Incomplete, Exit::NotSo, Exit::Interrupted];
    all.into_iter().find(|exit| exit.code() == origin.exit)
}

/// Prints the combined results.
fn tell<T: Shared>(parts: &[Part<'_>], out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let mut all = Vec::new();
    for results in by_result::<T>(parts)? {
        let end = end(&results);
        let (exits, mut shares): (Vec<Exit>, Vec<T>) = results.into_iter().unzip();
        let name = shares[0].name().to_string();
        let later = shares.split_off(end + 1);
        all.push((exits, T::join(shares, later).map_err(|why| Refusal(format!("{name}: {why}")))?));
    }
    for (exits, result) in &all {
        out.json(result);
        for (number, _) in (1..).zip(exits).filter(|(_, exit)| **exit == Exit::NotSo) {
            out.remark(format_args!("{}: unexpected result in shard {number}/{}", result.name(), exits.len()));
        }
    }
    Ok(all.into_iter().flat_map(|(exits, _)| exits).max().unwrap_or(Exit::Fine))
}

/// Returns the place of the result at which one machine would have ended: the first violation, or the first unexpected
/// one if there is any.
fn end<T: Shared>(results: &Results<T>) -> usize {
    let is_violated = |(_, result): &(Exit, T)| result.is_violated();
    let unexpected = results.iter().position(|result| result.0 == Exit::NotSo && is_violated(result));
    unexpected.or_else(|| results.iter().position(is_violated)).unwrap_or(results.len() - 1)
}

/// Groups the results of all shards by system or mutant, in shard order. Each shard must occur exactly once.
fn by_result<T: Shared>(parts: &[Part<'_>]) -> Result<Vec<Results<T>>, Refusal> {
    let mut shares: BTreeMap<u64, Vec<(&Part<'_>, T)>> = BTreeMap::new();
    for part in parts {
        let result: T = part.line.read()?;
        let share = shares.entry(part.origin.share.number()).or_default();
        if let Some((first, _)) = share.iter().find(|(_, other)| other.name() == result.name()) {
            let (name, which) = (result.name(), part.origin.share);
            let places = format!("{} and {}", first.line.place, part.line.place);
            return Err(Refusal(format!("shard {which} of {name} appears twice: {places}")));
        }
        share.push((part, result));
    }
    let of = parts[0].origin.share.of();
    if let Some(missing) = (1..=of).find(|number| !shares.contains_key(number)) {
        let others = of - shares.len() as u64 - 1;
        let others = if others == 0 { String::new() } else { format!(", and so are {others} others") };
        return Err(Refusal(format!("shard {missing}/{of} is missing{others}")));
    }
    if let Some((number, _)) = shares.iter().find(|(_, share)| share.iter().all(|(part, _)| part.origin.more)) {
        return Err(Refusal(format!("the output of shard {number}/{of} is truncated; run it again")));
    }
    let names: Vec<String> = shares[&1].iter().map(|(_, result)| result.name().to_string()).collect();
    let mut all: Vec<Results<T>> = names.iter().map(|_| Vec::new()).collect();
    for (number, mut share) in shares {
        for (name, results) in names.iter().zip(&mut all) {
            let place = share.iter().position(|(_, result)| result.name() == name);
            let (part, result) = share.remove(place.ok_or_else(|| incomplete(number, of, name))?);
            results.push((exit(&part.origin).unwrap_or(Exit::Usage), result));
        }
        if let Some((_, result)) = share.first() {
            return Err(incomplete(1, of, result.name()));
        }
    }
    Ok(all)
}

fn incomplete(number: u64, of: u64, name: &str) -> Refusal {
    Refusal(format!("shard {number}/{of} has no result for {name}, but other shards do; run it again"))
}

#[cfg(test)]
mod tests;
