//! Encodes an actor's values as JSON, and decodes them.

use super::form::{In, Line, LineOf, Out, Packed, Sent};
use crate::event::Module;
use crate::runtime::Runnable;
use crate::step::Effects;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;

/// Writes a line of actor `A`, with its end of line.
///
/// # Panics
///
/// When a value cannot be serialised at all, not even as it is on the wire.
pub fn write<A: Runnable>(line: &LineOf<'_, A>, into: &mut Vec<u8>) {
    let start = into.len();
    if serde_json::to_writer(&mut *into, line).is_err() {
        into.truncate(start);
        serde_json::to_writer(&mut *into, &packed::<A>(line)).expect("strings and numbers are valid JSON");
    }
    into.push(b'\n');
}

/// Reads a value that was written in a line.
///
/// # Errors
///
/// The reason why the value cannot be read.
pub fn read<T: DeserializeOwned>(value: &RawValue, packed: bool) -> Result<T, String> {
    if !packed {
        return serde_json::from_str(value.get()).map_err(|error| error.to_string());
    }
    let Packed(digits) = serde_json::from_str(value.get()).map_err(|error| error.to_string())?;
    let bytes = hex::decode(&digits).map_err(|_| "expected an even number of hexadecimal digits".to_string())?;
    postcard::from_bytes(&bytes).map_err(|error| crate::encoding::cause(&error).to_string())
}

/// Returns the outputs of a step, as they are written. The first message has the number `sent`; `changed` is written in
/// the place of the saved value.
pub fn out<A: Module>(
    effects: &Effects<A>,
    sent: u64,
    changed: Option<String>,
) -> Out<&A::Wire, &A::Indication, &A::Storage> {
    let numbered = (sent..).zip(&effects.sent);
    Out {
        saved: effects.saved.as_ref().filter(|_| changed.is_none()),
        changed: changed.map(|text| RawValue::from_string(text).expect("what was written as JSON is JSON")),
        sent: numbered.map(|(number, (to, message))| Sent { to: usize::from(*to), number, message }).collect(),
        told: effects.indications.iter().collect(),
        changes: effects.changes.iter().map(|change| format!("{change:?}")).collect(),
    }
}

/// Returns the values of the outputs, each as it would be written.
pub fn texts<A: Runnable>(
    out: &Out<&A::Wire, &A::Indication, &A::Storage>,
    packed: bool,
) -> Out<String, String, String> {
    let message =
        |sent: &Sent<&A::Wire>| Sent { to: sent.to, number: sent.number, message: text(sent.message, packed) };
    Out {
        saved: out.saved.map(|value| text(value, packed)),
        changed: out.changed.clone(),
        sent: out.sent.iter().map(message).collect(),
        told: out.told.iter().map(|indication| text(*indication, packed)).collect(),
        changes: out.changes.clone(),
    }
}

/// A value as it would be written.
pub fn text<T: Serialize>(value: &T, packed: bool) -> String {
    let plain = if packed { None } else { serde_json::to_string(value).ok() };
    plain.unwrap_or_else(|| format!("\"{}\"", pack(value).0))
}

type PackedLine = Line<Packed, Packed, Packed, Packed>;

fn packed<A: Runnable>(line: &LineOf<'_, A>) -> PackedLine {
    match line {
        Line::Start { line, processes, storage, out, .. } => Line::Start {
            line: *line,
            processes: *processes,
            storage: storage.map(pack),
            out: out.as_ref().map(packed_out::<A>),
            packed: true,
        },
        Line::Step { line, input, out, .. } => {
            let input = match input {
                In::Request(request) => In::Request(pack(*request)),
                In::Message { from, incarnation, number, message } => {
                    let message = pack(*message);
                    In::Message { from: *from, incarnation: *incarnation, number: *number, message }
                }
                In::Timer(timer) => In::Timer(timer.clone()),
                In::Choice { key, place, value } => {
                    In::Choice { key: key.clone(), place: *place, value: value.clone() }
                }
            };
            Line::Step { line: *line, input, out: out.as_ref().map(packed_out::<A>), packed: true }
        }
        Line::Admit { line, processes } => Line::Admit { line: *line, processes: *processes },
        Line::Commit { line, time } => Line::Commit { line: *line, time: *time },
        Line::End { line } => Line::End { line: *line },
    }
}

fn packed_out<A: Runnable>(out: &Out<&A::Wire, &A::Indication, &A::Storage>) -> Out<Packed, Packed, Packed> {
    let message = |sent: &Sent<&A::Wire>| Sent { to: sent.to, number: sent.number, message: pack(sent.message) };
    Out {
        saved: out.saved.map(pack),
        changed: out.changed.clone(),
        sent: out.sent.iter().map(message).collect(),
        told: out.told.iter().map(|indication| pack(*indication)).collect(),
        changes: out.changes.clone(),
    }
}

fn pack<T: Serialize>(value: &T) -> Packed {
    let bytes = postcard::to_vec(value).expect("values that are sent or saved must be serializable");
    Packed(hex::encode(bytes))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    #[test]
    fn values_that_json_cannot_represent_round_trip_when_packed() {
        let map = BTreeMap::from([((1u8, 2u8), "x".to_string())]);
        assert!(serde_json::to_string(&map).is_err());
        let written = serde_json::to_string(&pack(&map)).unwrap();
        let raw = RawValue::from_string(written).unwrap();
        assert_eq!(read::<BTreeMap<(u8, u8), String>>(&raw, true), Ok(map));
        for wrong in ["\"0\"", "\"0g\"", "\"\"", "7", "\"+1\""] {
            let raw = RawValue::from_string(wrong.to_string()).unwrap();
            assert!(read::<BTreeMap<(u8, u8), String>>(&raw, true).is_err(), "{wrong}");
        }
    }
}
