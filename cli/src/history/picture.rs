//! Draws a few operations as bars in event order, with one row per client.

use std::collections::BTreeMap;
use std::fmt::Write;

/// An operation to be drawn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bar {
    pub client: u64,
    /// When it was called, and when it was answered; never, perhaps.
    pub from: u64,
    pub to: Option<u64>,
    pub label: String,
}

/// The bars with their places: columns of characters.
#[derive(Debug, PartialEq, Eq)]
struct Layout<'a> {
    rows: BTreeMap<u64, Vec<(usize, usize, &'a Bar)>>,
    width: usize,
}

/// Places events so far apart that each bar has room for its label.
fn layout(bars: &[Bar]) -> Layout<'_> {
    let mut events: Vec<(u64, bool, usize)> = Vec::new();
    for (place, bar) in bars.iter().enumerate() {
        events.push((bar.from, false, place));
        events.extend(bar.to.map(|to| (to, true, place)));
    }
    events.sort_unstable();
    let (mut starts, mut ends) = (vec![0; bars.len()], vec![None; bars.len()]);
    let room = |start: usize, place: usize| start + bars[place].label.chars().count() + 3;
    let mut column = 0;
    for (_, is_end, place) in events {
        if is_end {
            column = column.max(room(starts[place], place));
            ends[place] = Some(column);
        } else {
            starts[place] = column;
        }
        column += 2;
    }
    let open = (0..bars.len()).filter(|place| ends[*place].is_none()).map(|place| room(starts[place], place) + 1);
    let width = open.max().unwrap_or(0).max(column);
    let mut rows: BTreeMap<u64, Vec<(usize, usize, &Bar)>> = BTreeMap::new();
    for (place, bar) in bars.iter().enumerate() {
        rows.entry(bar.client).or_default().push((starts[place], ends[place].unwrap_or(width), bar));
    }
    rows.values_mut().for_each(|row| row.sort_by_key(|(start, _, _)| *start));
    Layout { rows, width }
}

/// Draws the bars with characters, a line for each client.
pub fn text(bars: &[Bar]) -> String {
    let Layout { rows, .. } = layout(bars);
    let margin = rows.keys().map(|client| client.to_string().len()).max().unwrap_or(0);
    let mut text = String::new();
    for (client, row) in rows {
        let mut line = format!("client {client:>margin$}  ");
        let begin = line.chars().count();
        for (start, end, bar) in row {
            let now = line.chars().count() - begin;
            let rest = (end - start).saturating_sub(bar.label.chars().count() + 3);
            let last = if bar.to.is_some() { "|" } else { "…" };
            let _ = write!(line, "{}| {} {}{last}", " ".repeat(start.saturating_sub(now)), bar.label, "-".repeat(rest));
        }
        text.push_str(line.trim_end());
        text.push('\n');
    }
    text
}

/// The width of a character, and the height of a row, in pixels.
const CELL: (usize, usize) = (8, 36);
/// The room for the names of the clients.
const MARGIN: usize = 100;

/// Draws the bars as an SVG document.
pub fn svg(bars: &[Bar]) -> String {
    let Layout { rows, width } = layout(bars);
    let (width, height) = (MARGIN + (width + 2) * CELL.0, (rows.len() + 1) * CELL.1);
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" aria-label=\"operations of clients\" width=\"{width}\" \
         height=\"{height}\" viewBox=\"0 0 {width} {height}\" font-family=\"monospace\" font-size=\"13\">\n\
         <rect width=\"{width}\" height=\"{height}\" rx=\"8\" fill=\"#ffffff\"/>\n"
    );
    for (number, (client, row)) in rows.into_iter().enumerate() {
        let top = CELL.1 / 2 + number * CELL.1;
        let _ = writeln!(svg, "<text x=\"12\" y=\"{}\" fill=\"#1f2933\">client {client}</text>", top + 17);
        for (start, end, bar) in row {
            let (left, long) = (MARGIN + start * CELL.0, (end - start) * CELL.0);
            // Who got no answer has a bar that is open at its end.
            let dashes = if bar.to.is_some() { "" } else { " stroke-dasharray=\"4 3\"" };
            let _ = writeln!(
                svg,
                "<rect x=\"{left}\" y=\"{top}\" width=\"{long}\" height=\"26\" rx=\"4\" fill=\"#e3f0fb\" \
                 stroke=\"#1565c0\"{dashes}/>\n\
                 <text x=\"{}\" y=\"{}\" fill=\"#1f2933\">{}</text>",
                left + CELL.0,
                top + 17,
                escaped(&bar.label)
            );
        }
    }
    svg.push_str("</svg>\n");
    svg
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bar(client: u64, from: u64, to: Option<u64>, label: &str) -> Bar {
        Bar { client, from, to, label: label.to_string() }
    }

    #[test]
    fn what_ends_before_another_begins_stands_before_it() {
        let bars = [bar(1, 0, Some(3), "write 1"), bar(2, 5, Some(7), "read: nothing"), bar(10, 1, None, "write 2")];
        let picture = "\
client  1  | write 1 |
client  2              | read: nothing |
client 10    | write 2 ------------------…
";
        assert_eq!(text(&bars), picture);
        assert_eq!(svg(&bars).matches("<rect").count(), 1 + bars.len());
        assert!(svg(&[bar(1, 0, None, "a < b")]).contains("a &lt; b"));
    }
}
