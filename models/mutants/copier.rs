//! Copies an algorithm and its systems so that they compile outside their packages, for hand-written and generated
//! mutants.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// A copied module: its path below the library's root, and the full path of its copy.
pub type Copied = (String, String);

/// Returns the file `module.rs`, and all Rust files below the directory `module`.
pub fn files(module: &Path) -> Vec<PathBuf> {
    let (mut files, mut open) = (Vec::new(), vec![module.to_path_buf(), module.with_extension("rs")]);
    while let Some(path) = open.pop() {
        if let Ok(entries) = fs::read_dir(&path) {
            open.extend(entries.filter_map(|entry| Some(entry.ok()?.path())));
        } else if path.is_file() && path.extension() == Some("rs".as_ref()) {
            files.push(path);
        }
    }
    files
}

/// Returns the path of `file` within a copy of `module`. The root of a copy is always `mod.rs`, which `#[path]` needs.
pub fn place<'f>(module: &Path, file: &'f Path) -> &'f Path {
    file.strip_prefix(module).unwrap_or(Path::new("mod.rs"))
}

/// Copies `module` to the directory `to`. `rewrite` gets each file's path and text, and returns the text of its copy,
/// or `None` to leave that copy alone.
pub fn copy(module: &Path, to: &Path, rewrite: impl Fn(&Path, &str) -> Option<String>) -> io::Result<()> {
    let mut stale = files(to);
    for file in files(module) {
        let copy = to.join(place(module, &file));
        stale.retain(|old| *old != copy);
        let text = rewrite(&file, &fs::read_to_string(&file)?);
        // Writing the same text again would make cargo compile it again.
        if let Some(text) = text.filter(|text| !fs::read_to_string(&copy).is_ok_and(|old| old == *text)) {
            fs::create_dir_all(copy.parent().unwrap_or(to))?;
            fs::write(copy, text)?;
        }
    }
    // A stale `tests.rs` would conflict with `tests/mod.rs`.
    stale.into_iter().try_for_each(fs::remove_file)
}

/// Rewrites library source to refer to the library by its crate name.
pub fn algorithm(text: &str, copied: &[Copied]) -> String {
    redirect(text, "crate", copied).replace("crate::", "::synod::")
}

/// Rewrites the source of systems to use the copies, and omits their tests and the registration of the specification.
pub fn systems(text: &str, copied: &[Copied]) -> String {
    let text = redirect(text, "synod", copied).replace("#[cfg(test)]", "#[cfg(any())]");
    text.split_inclusive('\n').filter(|line| !line.starts_with("        .conformance(\"")).collect()
}

fn redirect(text: &str, root: &str, copied: &[Copied]) -> String {
    let paths =
        copied.iter().flat_map(|(from, to)| ["::", ";"].map(|end| (format!("{root}::{from}{end}"), to.clone() + end)));
    paths.fold(text.to_string(), |text, (from, to)| text.replace(&from, &to))
}

#[test]
fn copies_refer_to_each_other_and_omit_the_specification() {
    let copied = [("link::flood".to_string(), "copy".to_string())];
    let text = "use synod::link::flood::Flood;\n        .conformance(\"Flood.tla\", suite)\n        .cases(all)\n";
    assert_eq!(systems(text, &copied), "use copy::Flood;\n        .cases(all)\n");
}
