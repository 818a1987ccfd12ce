//! Draws a few operations: as bars in event order with one row per client, or as a cycle.

use super::value::shortened;
use std::collections::BTreeMap;
use std::fmt::Write;

/// The most columns of a picture.
const WIDTH: usize = 120;
/// The lengths to which labels are shortened, one after the other, until the picture fits.
const LABELS: [usize; 4] = [60, 30, 16, 10];

/// An operation to be drawn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bar {
    pub client: String,
    /// The times of the invocation and of the response, if any.
    pub from: u32,
    pub to: Option<u32>,
    pub label: String,
}

/// The bars with their places: columns of characters.
#[derive(Debug, PartialEq, Eq)]
struct Layout<'a> {
    rows: BTreeMap<(usize, &'a str), Vec<(usize, usize, &'a Bar)>>,
    width: usize,
}

/// Places events so far apart that each bar has room for its label.
fn layout(bars: &[Bar]) -> Layout<'_> {
    let mut events: Vec<(u32, bool, usize)> = Vec::new();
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
    // Shorter names come first, which sorts numbers by value.
    let mut rows: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (place, bar) in bars.iter().enumerate() {
        rows.entry((bar.client.chars().count(), &*bar.client)).or_default().push((
            starts[place],
            ends[place].unwrap_or(width),
            bar,
        ));
    }
    rows.values_mut().for_each(|row| row.sort_by_key(|(start, _, _)| *start));
    Layout { rows, width }
}

/// Shortens the labels so that the bars fit into `width` columns, if that is possible.
fn fitted(bars: &[Bar], width: usize) -> Vec<Bar> {
    let shorten =
        |length| Vec::from_iter(bars.iter().map(|bar| Bar { label: shortened(&bar.label, length), ..bar.clone() }));
    LABELS.into_iter().map(shorten).find(|bars| layout(bars).width <= width).unwrap_or_else(|| shorten(LABELS[2]))
}

/// Returns the columns before the bars.
fn margin(bars: &[Bar]) -> usize {
    "client   ".len() + bars.iter().map(|bar| bar.client.chars().count()).max().unwrap_or(0)
}

/// Draws the bars with characters, a line for each client. Returns `None` if they do not fit.
pub fn text(bars: &[Bar]) -> Option<String> {
    let room = WIDTH - margin(bars) - 1;
    let bars = fitted(bars, room);
    let Layout { rows, .. } = Some(layout(&bars)).filter(|layout| layout.width <= room)?;
    let margin = rows.keys().map(|(length, _)| *length).max()?;
    let mut text = String::new();
    for ((_, client), row) in rows {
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
    Some(text)
}

/// The width of a character, and the height of a row, in pixels.
const CELL: (usize, usize) = (8, 36);

const BOX: &str = r##"height="26" rx="4" fill="#e3f0fb" stroke="#1565c0""##;
const LINE: &str = r##"fill="none" stroke="#c62828" stroke-width="2""##;

/// Draws the bars as an SVG document, with a `note` below them. Too many for one row per client get a row each, with
/// the label beside the bar.
pub fn svg(bars: &[Bar], note: Option<&str>) -> String {
    let finish = |columns: usize, rows: usize, svg: String| {
        let svg = svg + &note.map_or(String::new(), |note| caption(1, rows, note));
        let columns = columns.max(note.map_or(0, str::len));
        document("operations of clients", columns, rows + usize::from(note.is_some()), &svg)
    };
    let margin = margin(bars) + 2;
    let short = fitted(bars, WIDTH - margin);
    let Layout { rows, width } = layout(&short);
    let mut svg = String::new();
    if width + margin <= WIDTH {
        let height = rows.len();
        for (row, ((_, client), bars)) in rows.into_iter().enumerate() {
            svg += &caption(1, row, &format!("client {client}"));
            for (start, end, bar) in bars {
                svg += &(frame(margin + start, end - start, row, bar.to.is_none())
                    + &caption(margin + start + 1, row, &bar.label));
            }
        }
        return finish(margin + width, height, svg);
    }
    let mut times = Vec::from_iter(bars.iter().flat_map(|bar| bar.to.into_iter().chain([bar.from])));
    times.sort_unstable();
    let column = |time: Option<u32>| time.map_or(times.len(), |time| times.partition_point(|other| *other < time));
    for (row, bar) in bars.iter().enumerate() {
        let (start, end) = (column(Some(bar.from)), column(bar.to));
        svg += &caption(1, row, &format!("client {}", bar.client));
        svg += &frame(margin + start, end - start, row, bar.to.is_none());
        svg += &caption(margin + end + 1, row, &shortened(&bar.label, WIDTH.saturating_sub(margin + end + 1).max(10)));
    }
    finish(WIDTH, bars.len(), svg)
}

/// Draws a cycle from top to bottom. Each step is an operation, and the dependency that leads to the next.
pub fn cycle(title: &str, steps: &[(String, String)]) -> String {
    let steps = Vec::from_iter(steps.iter().map(|(one, why)| (shortened(one, WIDTH - 8), shortened(why, WIDTH - 12))));
    let lengths = steps.iter().flat_map(|(one, why)| [one.chars().count() + 2, why.chars().count() + 5]);
    let width = lengths.max().unwrap_or(0).max(title.chars().count());
    let mut svg = caption(1, 0, title);
    let (x, edge) = (7 * CELL.0, 5 * CELL.0);
    for (row, (operation, dependency)) in (1..).step_by(2).zip(&steps) {
        svg += &(frame(5, width, row, false) + &caption(6, row, operation) + &caption(9, row + 1, dependency));
        let (start, end) = (top(row) + 26, top(row + 2));
        let _ = if row + 1 < 2 * steps.len() {
            writeln!(svg, r#"<path d="M{x} {start}V{end}m-5 -8l5 8l5 -8" {LINE}/>"#)
        } else {
            let (bottom, first) = (start + CELL.1, top(1) + 13);
            writeln!(svg, r#"<path d="M{x} {start}V{bottom}H16V{first}H{edge}m-8 -5l8 5l-8 5" {LINE}/>"#)
        };
    }
    document("a cycle of dependencies", width + 5, 2 * steps.len() + 1, &svg)
}

fn document(description: &str, columns: usize, rows: usize, content: &str) -> String {
    let (width, height) = ((columns + 2) * CELL.0, (rows + 1) * CELL.1);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" aria-label=\"{description}\" width=\"{width}\" \
         height=\"{height}\" viewBox=\"0 0 {width} {height}\" font-family=\"monospace\" font-size=\"13\">\n\
         <rect width=\"{width}\" height=\"{height}\" rx=\"8\" fill=\"#ffffff\"/>\n{content}</svg>\n"
    )
}

fn top(row: usize) -> usize {
    CELL.1 / 2 + row * CELL.1
}

/// Draws the box of an operation. It is dashed if the operation has no response.
fn frame(column: usize, columns: usize, row: usize, is_open: bool) -> String {
    let dashes = if is_open { " stroke-dasharray=\"4 3\"" } else { "" };
    format!("<rect x=\"{}\" y=\"{}\" width=\"{}\" {BOX}{dashes}/>\n", column * CELL.0, top(row), columns * CELL.0)
}

fn caption(column: usize, row: usize, text: &str) -> String {
    format!("<text x=\"{}\" y=\"{}\" fill=\"#1f2933\">{}</text>\n", column * CELL.0, top(row) + 17, escaped(text))
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bar(client: u32, from: u32, to: Option<u32>, label: &str) -> Bar {
        Bar { client: client.to_string(), from, to, label: label.to_string() }
    }

    #[test]
    fn bars_are_drawn_in_real_time_order() {
        let bars = [bar(1, 0, Some(3), "write 1"), bar(2, 5, Some(7), "read: nothing"), bar(10, 1, None, "write 2")];
        let picture = "\
client  1  | write 1 |
client  2              | read: nothing |
client 10    | write 2 ------------------…
";
        assert_eq!(text(&bars).as_deref(), Some(picture));
        assert_eq!(svg(&bars, None).matches("<rect").count(), 1 + bars.len());
        assert!(svg(&[bar(1, 0, None, "a < b")], None).contains("a &lt; b"));
        assert!(svg(&bars, Some("2 omitted")).contains(">2 omitted<"));
    }

    #[test]
    fn pictures_stay_narrow() {
        let label = "long ".repeat(100);
        let bars = |count| Vec::from_iter((0..count).map(|turn| bar(turn, 2 * turn, Some(2 * turn + 1), &label)));
        assert!(text(&bars(4)).expect("four fit").lines().all(|line| line.chars().count() <= WIDTH));
        assert_eq!(text(&bars(20)), None);
        for svg in [svg(&bars(4), None), svg(&bars(20), None), cycle("G0", &[(label.clone(), label.clone())])] {
            let width = svg.split("width=\"").nth(1).and_then(|rest| rest.split('"').next()?.parse::<usize>().ok());
            assert!(width.is_some_and(|width| width <= 1000), "{width:?}");
        }
    }
}
