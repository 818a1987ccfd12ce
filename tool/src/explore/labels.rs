//! Short labels for messages, and the lines of the full state.

use super::frames::cut;
use synod::system::AnySystem;
use synod::system::structure::Value;
use synod_testkit::view;

/// The length up to which a value is one line of the full state.
const LINE_MAX: usize = 72;
/// The number of elements of a collection above which they share one elided line.
const ITEMS_MAX: usize = 200;

/// Returns the label of an arrow: the name of the innermost message, with its fields if they are short.
pub fn label(text: &str) -> String {
    Value::of(text).label(&|_| None)
}

/// Returns the label that the system's view supplies, or else the default one.
pub fn label_in(system: &AnySystem, text: &str) -> String {
    cut(&view::short_label(system, text))
}

/// Appends a line `PATH: VALUE` for each short part of a value.
pub fn lines(path: &str, value: &Value<'_>, out: &mut Vec<String>) {
    if value.text.len() <= LINE_MAX || !(1..=ITEMS_MAX).contains(&value.parts.len()) {
        return out.push(format!("{path}: {}", value.elided(ITEMS_MAX * 10)));
    }
    if !["", "Some", "State"].contains(&value.head) {
        out.push(format!("{path}: {}", value.head));
    }
    for (index, part) in value.parts.iter().enumerate() {
        let path = match part.label {
            Some(key) if value.head.is_empty() => format!("{path}[{key}]"),
            Some(name) => format!("{path}.{name}"),
            None if value.bracket == Some('(') && value.parts.len() == 1 => path.to_string(),
            None => format!("{path}[{index}]"),
        };
        lines(&path, &part.value, out);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_names_the_innermost_message() {
        assert_eq!(
            label("Message { term: 1, body: AppendEntries { commit: 0, entries: [1, 2, 3, 4] } }"),
            "AppendEntries"
        );
        assert_eq!(label("Message(p0.1, {1}, Vote(Yes))"), "Vote(Yes)");
        assert_eq!(label("Prepare { ballot: 1.p0 }"), "Prepare(1.p0)");
        assert_eq!(label(&format!("{:?}", "é".repeat(65_536))).chars().count(), 49);
    }

    #[test]
    fn each_line_has_the_path_of_its_value() {
        let (text, mut out) = (format!("Leader {{ term: 1, acks: {{p1: {:?}}} }}", vec![0; 65_536]), Vec::new());
        lines("role", &Value::of(&text), &mut out);
        assert_eq!(out[..2], ["role: Leader", "role.term: 1"]);
        assert!(out.len() == 3 && out[2].starts_with("role.acks[p1]: [0, 0, ") && out[2].ends_with(" more]"));
    }
}
