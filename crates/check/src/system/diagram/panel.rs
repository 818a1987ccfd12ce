//! A diagram with the verdicts of the properties on its last state, as a piece of HTML for stateright's Explorer.

use super::text::escaped;

/// The verdict of a property on a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Good,
    Open,
    Bad,
}

/// Returns the violated properties, the diagram, and a collapsed list of all `verdicts`, which has a line for each.
///
/// A wide diagram scrolls within its own frame, which claims no width: the Explorer puts two columns beside each other
/// only if neither is wider than the page allows.
pub(in crate::system) fn with_verdicts(svg: &str, verdicts: &str) -> String {
    format!(
        "<div style=\"width:0;min-width:100%\">{}<div style=\"overflow-x:auto;margin:6px 0\">{svg}</div>\
         <details><summary>All properties in this state</summary>{}</details></div>",
        list(verdicts, |line| verdict(line) == Verdict::Bad),
        list(verdicts, |line| !line.trim().is_empty())
    )
}

fn list(verdicts: &str, is_shown: fn(&&str) -> bool) -> String {
    let lines: String = verdicts.lines().filter(is_shown).map(item).collect();
    if lines.is_empty() {
        return String::new();
    }
    format!(
        "<ul style=\"list-style:none;margin:0;padding:6px 10px;border-radius:8px;background:#fff;\
         color:#1f2933;font:13px/1.5 system-ui,sans-serif\">{lines}</ul>"
    )
}

fn item(line: &str) -> String {
    let (mark, colour) = match verdict(line) {
        Verdict::Good => ("✓", "#2e7d32"),
        Verdict::Open => ("○", "#8a94a0"),
        Verdict::Bad => ("✗", "#c62828"),
    };
    let weight = if verdict(line) == Verdict::Bad { "bold" } else { "normal" };
    format!(
        "<li style=\"display:flex;gap:8px;font-weight:{weight}\">\
         <span style=\"color:{colour};font-weight:bold\">{mark}</span>\
         <span style=\"overflow-wrap:anywhere\">{}</span></li>",
        escaped(line)
    )
}

/// The verdict in a line, which is its name, a colon, and what it says here.
fn verdict(line: &str) -> Verdict {
    if line.contains(": VIOLATED here") {
        Verdict::Bad
    } else if line.ends_with(": holds here") || line.ends_with(": reached here") {
        Verdict::Good
    } else {
        Verdict::Open
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn verdict_lines_are_classified() {
        let lines = [
            ("always agreement: holds here", Verdict::Good),
            ("finally delivered: everywhere: holds here", Verdict::Good),
            ("sometimes a decision: reached here", Verdict::Good),
            ("sometimes a decision: not here", Verdict::Open),
            ("finally delivered: not yet", Verdict::Open),
            ("always agreement: VIOLATED here", Verdict::Bad),
            ("finally delivered: VIOLATED here: nothing more has to happen", Verdict::Bad),
        ];
        for (line, expected) in lines {
            assert_eq!(verdict(line), expected, "{line}");
        }
    }

    #[test]
    fn names_are_escaped_and_only_violations_precede_the_diagram() {
        let html = with_verdicts("<svg/>", "always a < b: holds here\nalways c: VIOLATED here\n");
        let (above, below) = html.split_once("<svg/>").unwrap();
        assert!(above.contains("always c") && !above.contains("always a"), "{html}");
        assert!(below.contains("always a &lt; b: holds here"), "{html}");
        assert!(!with_verdicts("<svg/>", "").contains("<ul"));
    }
}
