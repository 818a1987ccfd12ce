//! The moves that make up a run, and their form in a URL.

use serde::{Serialize, Serializer};
use std::fmt::{self, Display, Formatter};

/// What leads from one state of a run to the next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Move {
    /// `3`: the step with this index among the [choices](super::Moment::choices).
    Choice(usize),
    /// `n`: the next event in simulated time.
    Next,
    /// `t0_put_x_1`: a line that is typed at a process. `~` and two hexadecimal digits stand for a byte.
    Type(usize, String),
    /// `p00112`: the side of a partition that each process is on.
    Partition(Vec<u8>),
}

impl Move {
    /// Parses a move, and the number of its repetitions: `n30` stands for 30 times `n`.
    pub fn parse(text: &str) -> Option<(Self, usize)> {
        let single = match text.split_at_checked(1)? {
            ("n", "") => Move::Next,
            ("n", count) => return Some((Move::Next, count.parse().ok()?)),
            ("p", sides) => {
                Move::Partition(sides.chars().map(|it| Some(it.to_digit(10)? as u8)).collect::<Option<_>>()?)
            }
            ("t", rest) => {
                let (id, line) = rest.split_once('_')?;
                Move::Type(id.parse().ok()?, unescape(line)?)
            }
            _ => Move::Choice(text.parse().ok()?),
        };
        Some((single, 1))
    }

    pub fn choices(indices: &[usize]) -> Vec<Self> {
        indices.iter().copied().map(Move::Choice).collect()
    }
}

fn unescape(line: &str) -> Option<String> {
    let line = line.replace('_', " ");
    let mut pieces = line.split('~');
    let mut bytes = Vec::from(pieces.next()?);
    for piece in pieces {
        let (digits, rest) = piece.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(digits, 16).ok()?);
        bytes.extend_from_slice(rest.as_bytes());
    }
    String::from_utf8(bytes).ok()
}

impl Display for Move {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Move::Choice(index) => write!(f, "{index}"),
            Move::Next => f.write_str("n"),
            Move::Type(id, line) => format!("t{id} {line}").bytes().try_for_each(|byte| match byte {
                b' ' => f.write_str("_"),
                _ if byte.is_ascii_alphanumeric() => write!(f, "{}", char::from(byte)),
                _ => write!(f, "~{byte:02x}"),
            }),
            Move::Partition(sides) => f.write_str("p").and(sides.iter().try_for_each(|side| write!(f, "{side}"))),
        }
    }
}

impl Serialize for Move {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Move::Choice(index) => index.serialize(serializer),
            _ => serializer.serialize_str(&self.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_text_survives_a_url() {
        let typed = Move::Type(12, "put ../a_b?#% ~é".to_string());
        assert_eq!(typed.to_string(), "t12_put_~2e~2e~2fa~5fb~3f~23~25_~7e~c3~a9");
        for it in [typed, Move::Choice(7), Move::Next, Move::Partition(vec![0, 2, 1]), Move::Partition(Vec::new())] {
            assert_eq!(Move::parse(&it.to_string()), Some((it, 1)));
        }
        for text in ["", "é", "x", "n-1", "pa", "t", "t0", "t0_~", "t0_~ff", "t0_~aé"] {
            assert_eq!(Move::parse(text), None, "{text}");
        }
    }
}
