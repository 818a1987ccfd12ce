//! Makes the `Debug` text of equal values equal, although hash maps and sets print their entries in any order.

/// Returns `text` without whitespace, and with the entries of each set and map sorted. The result is for comparisons,
/// not for display.
pub fn sort_entries(text: &str) -> String {
    // The open brackets. The first stands for the text outside all of them.
    let mut open = vec![Group::new(false)];
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        let depth = open.len();
        let group = open.last_mut().expect("the first group is never closed");
        match letter {
            _ if letter.is_whitespace() => continue,
            '"' => {
                group.entry.push(letter);
                copy_string(&mut letters, &mut group.entry);
            }
            '(' | '[' | '{' => {
                group.entry.push(letter);
                // The braces of a struct have a space inside.
                open.push(Group::new(letter == '{' && !letters.as_str().starts_with(char::is_whitespace)));
            }
            ')' | ']' | '}' if depth > 1 => {
                close(&mut open);
                open[depth - 2].entry.push(letter);
            }
            ',' if group.is_unordered => group.entries.push(std::mem::take(&mut group.entry)),
            _ => group.entry.push(letter),
        }
    }
    while open.len() > 1 {
        close(&mut open);
    }
    open.swap_remove(0).entry
}

struct Group {
    is_unordered: bool,
    /// The finished entries of a set or map.
    entries: Vec<String>,
    entry: String,
}

impl Group {
    fn new(is_unordered: bool) -> Self {
        Group { is_unordered, entries: Vec::new(), entry: String::new() }
    }
}

/// Appends the innermost group to the one around it.
fn close(open: &mut Vec<Group>) {
    let Some(Group { mut entries, entry, .. }) = open.pop() else { return };
    entries.push(entry);
    entries.sort();
    if let Some(outer) = open.last_mut() {
        outer.entry.push_str(&entries.join(","));
    }
}

/// Copies the rest of a string literal, including its closing quote.
fn copy_string(letters: &mut impl Iterator<Item = char>, copy: &mut String) {
    let mut is_escaped = false;
    for letter in letters {
        // A line may have been wrapped inside the string.
        copy.extend((!letter.is_whitespace()).then_some(letter));
        if letter == '"' && !is_escaped {
            return;
        }
        is_escaped = letter == '\\' && !is_escaped;
    }
}

#[cfg(test)]
mod tests {
    use super::sort_entries;

    #[test]
    fn only_sets_and_maps_are_sorted() {
        assert_eq!(sort_entries("Ask({2: {4, 3}, 1: (9, 8)}, [7, 6])"), "Ask({1:(9,8),2:{3,4}},[7,6])");
        assert_eq!(sort_entries("Send { to: {2, 1}, from: 0 }"), "Send{to:{1,2},from:0}");
        assert_eq!(sort_entries(r#"{"b, \"}", "a"}"#), r#"{"a","b,\"}"}"#);
    }

    #[test]
    fn unbalanced_text_is_kept() {
        assert_eq!(sort_entries("a) {2, 1"), "a){1,2");
    }
}
