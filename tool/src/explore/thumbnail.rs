//! A small sequence diagram without text, for the index.

use super::frames::arrow;
use maud::{Markup, html};
use synod::system::Mark;
use synod_testkit::run::Run;

pub fn of(run: &Run) -> Markup {
    let processes = run.last().pictures.len();
    let x = |step: usize| 8 + 284 * step / run.path.len();
    let y = |id: usize| 64 * (2 * id + 1) / (2 * processes);
    html! {
        svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 300 64" stroke-width="1.5" {
            @for id in 0..processes { path d={ "M4 " (y(id)) "H296" } stroke="#9aa5b1" opacity="0.6" {} }
            @for step in run.moments.iter().filter_map(|moment| moment.trace()) {
                @let is_fault = ["crash", "stop", "corrupt", "lie", "lose"].contains(&step.kind);
                @let has_result = step.marks.iter().any(|mark| matches!(mark, Mark::Indication(_)));
                @let color = if is_fault { "#e0524d" } else { "#3d8bd9" };
                @if let Some((from, to, sent)) = arrow(step) {
                    line x1=(x(sent)) y1=(y(from)) x2=(x(step.number)) y2=(y(to)) stroke=(color) {}
                }
                @if let Some(id) = step.process.filter(|_| has_result || arrow(step).is_none()) {
                    circle cx=(x(step.number)) cy=(y(id)) r="3.5" fill=(if has_result { "#3fa34d" } else { color }) {}
                }
            }
        }
    }
}
