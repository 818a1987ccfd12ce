//! Follows `docs/check/tutorial.md` step by step. The page has three kinds of blocks:
//!
//! - A block below a line "`PATH`:" is that file's text.
//! - A `diff` block below such a line changes the file. Its hunks are separated by `@@`.
//! - A `console` block has commands and parts of their output, in which `…` stands for any text. The exit code must be
//!   0, unless `$ echo $?` shows another.

use super::{Project, checkout, files, read};
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::Stdio;

/// Calls `on_file` for each new text of a file, and `on_console` for each console block. Returns the final files.
fn follow(mut on_file: impl FnMut(&str, &str), mut on_console: impl FnMut(&str)) -> BTreeMap<String, String> {
    let page = read(&checkout().join("docs/check/tutorial.md")).replace("\r\n", "\n");
    let mut files = BTreeMap::new();
    for pair in page.split("```").collect::<Vec<_>>().as_chunks::<2>().0 {
        let (language, block) = pair[1].split_once('\n').expect("a block has lines");
        if language == "console" {
            on_console(block);
            continue;
        }
        let path = pair[0].trim_end().strip_suffix("`:").and_then(|prose| prose.rsplit('`').next());
        let path = path.unwrap_or_else(|| panic!("no file is named above this block:\n{block}"));
        let text: &mut String = files.entry(path.to_string()).or_default();
        *text = if language == "diff" { block.split("@@\n").fold(text.clone(), apply) } else { block.to_string() };
        on_file(path, text);
    }
    files
}

fn apply(text: String, hunk: &str) -> String {
    let without = |sign: char| -> String {
        let lines = hunk.lines().filter(|line| !line.starts_with(sign));
        lines.flat_map(|line| [line.get(1..).unwrap_or_default(), "\n"]).collect()
    };
    assert_eq!(text.matches(&without('+')).count(), 1, "this hunk must apply at exactly one place:\n{hunk}");
    text.replace(&without('+'), &without('-'))
}

#[test]
fn the_page_shows_the_source_of_the_crate() {
    let directory = checkout().join("examples/tutorial");
    let mut names = files(&directory);
    names.retain(|name| !["Cargo.lock", ".gitignore", "data"].iter().any(|other| name.starts_with(other)));
    let source = names.iter().map(|name| (name.display().to_string(), read(&directory.join(name))));
    assert_eq!(follow(|_, _| {}, |_| {}), source.collect());
}

#[test]
fn the_commands_print_what_the_page_shows() {
    let project = Project::new();
    let absolute = format!("path = \"{}", checkout().display());
    follow(
        |path, text| project.write(path, &text.replace("path = \"../..", &absolute)),
        |block| run_all(&project, block),
    );
    let lock = read(&project.root.join("Cargo.lock"));
    assert!(lock.contains("name = \"synod-tool\"") && !lock.contains("synod-models"), "{lock}");
}

fn run_all(project: &Project, block: &str) {
    let block = format!("\n{block}");
    for step in block.split("\n$ cargo ").skip(1) {
        let (step, code) = step.split_once("\n$ echo $?\n").unwrap_or((step, "0"));
        let (arguments, shown) = step.split_once('\n').unwrap_or((step, ""));
        if arguments.ends_with("explore") {
            assert!(first_page(project, arguments).contains("arbiter"));
            continue;
        }
        let ran = project.run(arguments);
        let printed = format!("{}{}", ran.output, ran.errors);
        assert_eq!(ran.code, code.trim().parse().ok(), "cargo {arguments}\n{printed}");
        let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        for fragment in shown.split(['\n', '…']).map(words) {
            assert!(words(&printed).contains(&fragment), "cargo {arguments} does not print {fragment:?}:\n{printed}");
        }
    }
}

/// Starts the Explorer on a free port, and returns its first page.
fn first_page(project: &Project, arguments: &str) -> String {
    let mut explore = project.cargo(&format!("{arguments} --addr 127.0.0.1:0"));
    let mut server = explore.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("cargo starts");
    let mut lines = BufReader::new(server.stdout.take().expect("it is piped")).lines().map_while(Result::ok);
    let address = lines.find_map(|line| Some(line.split_once("http://")?.1.split(['/', ' ']).next()?.to_string()));
    let mut page = String::new();
    let fetched = address.map(|address| {
        let mut stream = TcpStream::connect(&address)?;
        write!(stream, "GET / HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n")?;
        stream.read_to_string(&mut page)
    });
    server.kill().and_then(|()| server.wait()).expect("the server stops");
    fetched.expect("the server prints its address").expect("the server responds");
    page
}
