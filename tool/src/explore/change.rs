//! Renders values as lists of fields, and highlights the fields that the last step changed.

use maud::{Markup, html};
use synod::system::structure::{Part, Value};

/// The length up to which a nested value is shown on one line.
const SHORT: usize = 30;

/// The value with which a value is compared.
#[derive(Clone, Copy)]
pub enum Before<'a> {
    /// None: nothing is marked.
    Nothing,
    /// None, because the value is new.
    Absent,
    /// The value before the last step.
    Was(&'a Value<'a>),
}

/// Shows a value, with a line for each part.
pub fn fields(now: &Value<'_>, before: Before<'_>) -> Markup {
    let before = unless_same(now, before);
    if now.parts.is_empty() { line(now, before) } else { parts(now, before) }
}

fn nested(now: &Value<'_>, before: Before<'_>) -> Markup {
    let before = unless_same(now, before);
    if now.parts.is_empty() || now.text.chars().count() <= SHORT { line(now, before) } else { parts(now, before) }
}

/// Nothing is marked in a value that has not changed.
fn unless_same<'a>(now: &Value<'_>, before: Before<'a>) -> Before<'a> {
    match before {
        Before::Was(was) if was.text == now.text => Before::Nothing,
        before => before,
    }
}

fn line(now: &Value<'_>, before: Before<'_>) -> Markup {
    html! {
        @match before {
            Before::Nothing => code { (now.text) },
            Before::Absent => mark { code { (now.text) } },
            Before::Was(was) => {
                mark { code { (now.text) } }
                " " small { "was " code { (shortened(was.text)) } }
            }
        }
    }
}

fn parts(now: &Value<'_>, before: Before<'_>) -> Markup {
    let was = match before {
        Before::Was(was) => Some(was),
        _ => None,
    };
    // If a value is new or its name has changed, the name is marked. If it has no name, each part is.
    let is_other = matches!(before, Before::Absent) || was.is_some_and(|was| was.head != now.head);
    let matched = was.filter(|_| !is_other).map(|was| (&was.parts, now.matching(was)));
    let before = |place: usize| match &matched {
        _ if is_other && now.head.is_empty() => Before::Absent,
        Some((was, matching)) => matching.origins[place].map_or(Before::Absent, |at| Before::Was(&was[at].value)),
        None => Before::Nothing,
    };
    let gone = matched.iter().flat_map(|(was, matching)| matching.removed.iter().map(|at| &was[*at]));
    html! {
        @if is_other { mark { (now.head) } } @else { span.type { (now.head) } }
        @if let Some(was) = was.filter(|_| is_other) { " " small { "was " code { (shortened(was.text)) } } }
        ul.fields {
            @for (place, part) in now.parts.iter().enumerate() {
                li { (label(part)) (nested(&part.value, before(place))) }
            }
            @for part in gone {
                li { (label(part)) del { code { (shortened(part.value.text)) } } " " small { "removed" } }
            }
        }
    }
}

fn label(part: &Part<'_>) -> Markup {
    html! { @if let Some(label) = part.label { span.label { (label) } " " } }
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(SHORT) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(now: &str, before: &str) -> String {
        fields(&Value::of(now), Before::Was(&Value::of(before))).into_string()
    }

    #[test]
    fn only_changed_fields_are_marked() {
        let html = shown("State { ballot: 2, voted: None }", "State { ballot: 1, voted: None }");
        let ballot =
            r#"<span class="label">ballot</span> <mark><code>2</code></mark> <small>was <code>1</code></small>"#;
        assert!(html.contains(ballot), "{html}");
        assert!(html.contains(r#"<span class="label">voted</span> <code>None</code>"#), "{html}");
        assert!(!shown("State { ballot: 2 }", "State { ballot: 2 }").contains("<mark>"));
    }

    #[test]
    fn added_and_removed_set_elements_are_marked() {
        let html = shown("{2, 3}", "{1, 2}");
        assert!(html.contains("<li><code>2</code></li><li><mark><code>3</code></mark></li>"), "{html}");
        assert!(html.contains("<li><del><code>1</code></del> <small>removed</small></li>"), "{html}");
    }

    #[test]
    fn a_changed_variant_has_only_its_name_marked() {
        let html = shown("Leader { heard: {} }", "Follower");
        assert!(html.starts_with("<mark>Leader</mark> <small>was <code>Follower</code></small>"), "{html}");
        assert_eq!(html.matches("<mark>").count(), 1, "{html}");
    }

    #[test]
    fn text_is_escaped() {
        let html = shown("A { b: \"<script>\" }", "A { b: \"</ul>\" }");
        assert!(html.contains("&lt;script&gt;") && html.contains("&lt;/ul&gt;"), "{html}");
    }
}
