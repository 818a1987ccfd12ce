//! A diagram with the verdicts of the properties on its last state, as a piece of HTML for stateright's Explorer.

use super::label::Labels;
use super::text::escaped;
use super::{draw, lanes};
use crate::system::Trace;

/// The verdict of a property on a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Good,
    Open,
    Bad,
}

/// Returns the violated properties, the diagram, and a collapsed list of all `verdicts`, which has a line for each.
pub(in crate::system) fn panel(trace: &Trace, roles: &[Vec<String>], labels: Labels<'_>, verdicts: &str) -> String {
    let violated = list(verdicts, |line| verdict(line) == Verdict::Bad);
    let all = list(verdicts, |line| !line.trim().is_empty());
    let heads = draw::scaled_svg(&lanes::heads(trace, roles));
    let steps = draw::scaled_svg(&lanes::steps(trace, labels));
    // The panel claims no width: the Explorer puts its two columns side by side only if neither is too wide.
    // A reversed flex column starts scrolled to its end, which shows the latest step without a script.
    format!(
        "<div style=\"width:0;min-width:100%\">{violated}\
         <div style=\"display:flex;flex-direction:column-reverse;max-height:max(200px,100vh - 190px);overflow:auto;\
         margin:6px 0;border-radius:8px;background:#fff\"><div style=\"flex:none;min-width:560px\">\
         <div style=\"position:sticky;top:0;background:#fff\">{heads}</div>{steps}</div></div>\
         <details><summary>All properties in this state</summary>{all}</details></div>"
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
        let trace =
            Trace { processes: 1, steps: Vec::new(), in_flight: Vec::new(), state: String::new(), loop_start: None };
        let html = panel(&trace, &[], &str::to_string, "always a < b: holds here\nalways c: VIOLATED here\n");
        let (above, below) = html.split_once("<svg").unwrap();
        assert!(above.contains("always c") && !above.contains("always a"), "{html}");
        assert!(below.contains("always a &lt; b: holds here"), "{html}");
        assert!(!panel(&trace, &[], &str::to_string, "").contains("<ul"));
    }
}
