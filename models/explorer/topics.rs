//! The rows of the manual's table of topics, for the index and its search.

/// Returns each topic with the text and address of its lessons and systems, and with its other commands.
pub fn topics() -> Vec<(String, Vec<(String, Option<String>)>)> {
    let page = include_str!(concat!(env!("LIBRARY"), "/docs/learn/topics.md"));
    let rows = page.lines().filter(|line| line.contains("| [`"));
    rows.map(|row| (title(row), links(row))).collect()
}

/// Returns the topic of a row, followed by the other terms that courses use for it.
fn title(row: &str) -> String {
    let topic = without_links(row.split('|').nth(1).unwrap_or_default().trim());
    let mut terms = include_str!("terms.txt").lines().filter_map(|line| line.split_once(" = "));
    match terms.find(|(start, _)| topic.starts_with(start)) {
        Some((_, terms)) => format!("{topic}; also: {terms}"),
        None => topic,
    }
}

fn without_links(text: &str) -> String {
    let mut pieces = text.split("](");
    let first = pieces.next().unwrap_or_default().to_string();
    pieces.fold(first, |text, piece| text + piece.split_once(')').unwrap_or_default().1).replace('[', "")
}

fn links(row: &str) -> Vec<(String, Option<String>)> {
    let lessons = row.split("/lessons/").skip(1).filter_map(|rest| rest.split(')').next());
    let mut links = Vec::from_iter(lessons.map(|name| (format!("lesson {name}"), Some(format!("/lessons/{name}")))));
    for command in row.split('|').nth(3).unwrap_or_default().split('`').skip(1).step_by(2) {
        links.push(match Vec::from_iter(command.split(' '))[..] {
            ["synod", "check" | "trace", name] => (name.to_string(), Some(format!("/{name}"))),
            _ => (command.to_string(), None),
        });
    }
    links
}
