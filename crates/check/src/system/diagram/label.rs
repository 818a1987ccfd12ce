//! Short labels for messages, timers, requests and indications.

use crate::system::structure::Value;

/// The length up to which a label includes the fields of a message.
const LABEL_MAX: usize = 24;

/// The types and variants that only carry another layer's message, timer or request.
const WRAPPERS: [&str; 16] = [
    "", "Message", "Layer", "Below", "First", "Second", "Control", "Protocol", "Log", "Data", "Clocked", "Sealed",
    "Wire", "Raft", "Actor", "Send",
];

impl Value<'_> {
    /// Returns the name of the innermost message, with its fields if they are short.
    ///
    /// `supplied` gets the whole value, and then the content of each wrapper. Its first label takes precedence.
    pub fn label(&self, supplied: &dyn Fn(&Value<'_>) -> Option<String>) -> String {
        let mut value = self;
        loop {
            if let Some(label) = supplied(value) {
                return label;
            }
            let mut parts = value.parts.iter().rev();
            let inner = parts.find(|part| match part.label {
                Some(name) => ["body", "message", "payload"].contains(&name),
                None => part.value.text.starts_with(|first: char| first.is_uppercase() || first == '('),
            });
            let Some(inner) = inner.filter(|_| WRAPPERS.contains(&value.head)) else { break };
            value = &inner.value;
        }
        let fields = Vec::from_iter(value.parts.iter().map(|part| part.value.text)).join(", ");
        match value.head {
            _ if value.parts.is_empty() => value.elided(2 * LABEL_MAX),
            "" => value.elided(LABEL_MAX),
            name if name.len() + fields.len() <= LABEL_MAX => format!("{name}({fields})"),
            name => name.to_string(),
        }
    }
}

/// Turns the full text of a value into its label. An empty label hides an indication.
pub(in crate::system) type Labels<'a> = &'a dyn Fn(&str) -> String;

/// Returns the label of a value in a system without a view.
pub(in crate::system) fn default_label(text: &str) -> String {
    Value::of(text).label(&|_| None)
}

/// Returns the label of a message, a timer or a request. Unlike an indication, it causes a step and cannot be hidden.
pub(in crate::system) fn cause_label(labels: Labels<'_>, text: &str) -> String {
    let label = labels(text);
    if label.is_empty() { default_label(text) } else { label }
}
