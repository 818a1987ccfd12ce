//! The manual's animation is the lesson `raft-election`. `SYNOD_WRITE=1` rewrites it.

use serde_json::Value;
use std::fs;

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/learn/election.svg");
const SERVERS: [(i32, i32); 3] = [(380, 60), (630, 230), (130, 230)];
const SECONDS_PER_STEP: usize = 4;

#[test]
fn the_animation_is_current() {
    let file = tempfile::NamedTempFile::new().unwrap();
    assert!(super::synod("trace lessons/raft-election --html").arg(file.path()).output().unwrap().status.success());
    let page = fs::read_to_string(file).unwrap();
    let data = page.split_once(r#"type="application/json">"#).unwrap().1.split_once("</script>").unwrap().0;
    let svg = animation(&serde_json::from_str(data).unwrap());
    if std::env::var_os("SYNOD_WRITE").is_some() {
        fs::write(FILE, &svg).unwrap();
    }
    assert!(fs::read_to_string(FILE).unwrap().lines().eq(svg.lines()), "set SYNOD_WRITE=1 to update {FILE}");
}

fn animation(page: &Value) -> String {
    let frames = page["frames"].as_array().unwrap();
    let mut svg = format!(
        "<svg xmlns='http://www.w3.org/2000/svg' width='760' viewBox='0 0 760 330' font-family='sans-serif' \
         font-size='13' text-anchor='middle' fill='#1f2933'>\n<title>{}</title>\n\
         <rect width='760' height='330' rx='8' fill='#fff'/>\n<polygon points='{}' fill='none' stroke='#cbd2d9'/>\n",
        text(&page["title"]),
        SERVERS.map(|(x, y)| format!("{x},{y}")).join(" "),
    );
    // Each step has four equal parts: its message travels in the first, and its result shows from the second on.
    let (parts, seconds) = (4 * frames.len(), SECONDS_PER_STEP * frames.len());
    let during = |from: usize, to: usize, content: String| {
        let values = Vec::from_iter((0..parts).map(|part| if (from..to).contains(&part) { "1" } else { "0" }));
        format!(
            "<g opacity='{}'><animate attributeName='opacity' calcMode='discrete' values='{}' dur='{seconds}s' \
             repeatCount='indefinite'/>\n{content}</g>\n",
            values[0],
            values.join(";"),
        )
    };
    let mut caption = "";
    for (at, frame) in frames.iter().enumerate() {
        let picture = |id| frames[..=at].iter().map(|it| &it["processes"][id]["picture"]).rfind(|it| !it.is_null());
        let servers: String = (0..SERVERS.len()).map(|id| server(id, picture(id).unwrap())).collect();
        caption = page["lesson"][1][at].as_str().filter(|text| !text.is_empty()).unwrap_or(caption);
        let state = format!("{servers}<text x='380' y='308' font-size='12'>{caption}</text>\n");
        svg += &during(4 * at + usize::from(at > 0), 4 * at + 5, state);
        if !frame["step"]["arrow"].is_null() {
            svg += &during(4 * at, 4 * at + 3, message(&frame["step"]));
        }
    }
    svg + "</svg>\n"
}

fn server(id: usize, picture: &Value) -> String {
    let ((x, y), role, blocks) = (SERVERS[id], text(&picture["role"]), picture["blocks"].as_array().unwrap());
    let color = match role {
        "leader" => "#bfe8c3",
        "follower" => "#e4e9ee",
        _ => "#ffd9a8",
    };
    let [term, vote] = [0, 1].map(|row| format!("{} {}", text(&blocks[row]["row"][0]), text(&blocks[row]["row"][1])));
    let log = &blocks.last().unwrap()["log"];
    let entries = Vec::from_iter(log[1].as_array().unwrap().iter().map(|cell| text(&cell[0]))).join(", ");
    format!(
        "<g transform='translate({x} {y})'><rect x='-92' y='-40' width='184' height='80' rx='16' fill='{color}'/>\
         <text y='-15' font-weight='bold'>p{id} {role}</text><text y='5'>{term}, {vote}</text>\
         <text y='25'>log [{entries}], {}</text></g>\n",
        text(&log[2][0][0]),
    )
}

fn message(step: &Value) -> String {
    let [from, to] = [0, 1].map(|end| SERVERS[step["arrow"][end].as_u64().unwrap() as usize]);
    let at = |third: i32| format!("{},{}", from.0 + (to.0 - from.0) * third / 3, from.1 + (to.1 - from.1) * third / 3);
    format!(
        "<g><animateMotion values='{}' calcMode='linear' dur='{SECONDS_PER_STEP}s' repeatCount='indefinite'/>\
         <rect x='-62' y='-11' width='124' height='22' rx='11' fill='#0b5cad'/><text y='4' fill='#fff'>{}</text></g>\n",
        [1, 2, 2, 2, 2].map(at).join(";"),
        text(&step["label"]).split('(').next().unwrap(),
    )
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap()
}
