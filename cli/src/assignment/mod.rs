//! `synod assignment`: lists the assignments, or creates a crate for one.

mod origin;

use origin::Origin;
use std::fs;
use std::path::{Path, PathBuf};
use synod_problems::skeletons::{INSTRUCTIONS, MAIN, MANIFEST, SKELETONS, Skeleton};
use synod_tool::{Exit, Output, Refusal, complete, nearest};

const EXAMPLES: &str = "\
Examples:
  synod assignment                   list the assignments
  synod assignment perfect_links     create the crate ./perfect_links
  synod assignment raft homework-7   choose its directory

In the new crate, README.md states the problem and `cargo test` grades src/solution.rs.
It depends on your checkout of Synod, or on the commit or release of an installed tool.";

#[derive(Debug, clap::Args)]
#[command(after_help = EXAMPLES)]
pub struct Assignment {
    /// The assignment; without it, all are listed
    name: Option<String>,
    /// A new or empty directory for the crate [default: NAME]
    directory: Option<PathBuf>,
    /// Depend on Synod's repository at this URL, so that a class can build the crate
    #[arg(long, value_name = "URL", requires = "name")]
    git: Option<String>,
}

pub fn run(args: &Assignment, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let Some(wanted) = &args.name else {
        for Skeleton { name, statement, .. } in SKELETONS {
            let title = statement.lines().next().unwrap_or_default().trim_start_matches("# ");
            out.line(format_args!("{name:<20}{title}"));
        }
        return Ok(Exit::Fine);
    };
    let unknown = || Refusal(nearest::unknown("assignment", wanted, SKELETONS.iter().map(|it| it.name)));
    let skeleton = SKELETONS.iter().find(|it| it.name == nearest::plain(wanted)).ok_or_else(unknown)?;
    let directory = args.directory.as_deref().unwrap_or(Path::new(skeleton.name));
    let origin = match &args.git {
        Some(url) => Origin::Git { url: url.clone(), revision: None },
        None => Origin::of_this_program()?,
    };
    write(directory, &files(skeleton, &origin)?)?;
    out.line(format_args!("Created {}. In that directory:", directory.display()));
    out.line("  read README.md");
    out.line("  write your solution in src/solution.rs");
    out.line("  run `cargo test stage_1`; the first build takes a few minutes");
    Ok(Exit::Fine)
}

/// Returns the path and the text of each file of the crate.
fn files(skeleton: &Skeleton, origin: &Origin) -> Result<Vec<(&'static str, String)>, Refusal> {
    // Git may have checked the files out with Windows line endings.
    let text = |embedded: &str| embedded.replace("\r\n", "\n");
    let main = text(MAIN).replace("{NAME}", skeleton.name).replace("{TESTS}\n", &tests(skeleton.statement));
    let mut manifest = text(MANIFEST).replace("{NAME}", skeleton.name);
    for (placeholder, package) in [("{SYNOD}", ""), ("{PROBLEMS}", "problems"), ("{TOOL}", "tool")] {
        manifest = manifest.replacen(placeholder, &origin.dependency(package)?, 1);
    }
    let mut files = vec![
        ("Cargo.toml", manifest),
        (".gitignore", "/target\n".to_string()),
        ("README.md", text(skeleton.statement) + &text(INSTRUCTIONS)),
        ("src/main.rs", main),
        ("src/solution.rs", text(skeleton.solution)),
    ];
    // The crate starts with the versions of the dependencies that Synod is tested with.
    if let Some(checkout) = complete::project() {
        files.push(("Cargo.lock", read(&checkout.join("Cargo.lock"))?));
    }
    Ok(files)
}

/// Returns a test for each stage that the statement names, such as `stage_1_no_faults`.
fn tests(statement: &str) -> String {
    let mut tests = String::new();
    for test in statement.split('`').filter(|code| code.starts_with("stage_")) {
        let capitalized = |word: &str| word[..1].to_uppercase() + &word[1..];
        let variant: String = test.split('_').skip(2).map(capitalized).collect();
        tests += &format!("\n#[test]\nfn {test}() {{\n    grader().test(assignments::Stage::{variant});\n}}\n");
    }
    tests
}

fn read(path: &Path) -> Result<String, Refusal> {
    fs::read_to_string(path).map_err(|error| Refusal(format!("cannot read {path:?}: {error}")))
}

fn write(directory: &Path, files: &[(&str, String)]) -> Result<(), Refusal> {
    let refusal = |error| Refusal(format!("cannot create the crate in {directory:?}: {error}"));
    fs::create_dir_all(directory).map_err(refusal)?;
    if fs::read_dir(directory).map_err(refusal)?.next().is_some() {
        return Err(Refusal(format!("{directory:?} is not empty: name another directory after the assignment")));
    }
    fs::create_dir(directory.join("src")).map_err(refusal)?;
    files.iter().try_for_each(|(file, text)| fs::write(directory.join(file), text)).map_err(refusal)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn create(name: &str, directory: &Path, git: Option<&str>) -> Result<Exit, Refusal> {
        let args = Assignment { name: Some(name.into()), directory: Some(directory.into()), git: git.map(Into::into) };
        Output::of(|out| run(&args, out)).0
    }

    #[test]
    fn every_assignment_is_listed_and_becomes_a_crate() {
        let (_, list, _) = Output::of(|out| run(&Assignment { name: None, directory: None, git: None }, out));
        assert!(list.lines().count() == 8 && list.contains("raft                Raft's election and log"), "{list}");
        let parent = tempfile::tempdir().unwrap();
        for Skeleton { name, .. } in SKELETONS {
            let directory = parent.path().join(name);
            assert_eq!(create(&name.replace('_', "-"), &directory, None), Ok(Exit::Fine));
            let main = read(&directory.join("src/main.rs")).unwrap();
            assert!(main.contains(&format!("assignments::{name}::grader(")), "{main}");
            assert!(main.contains("fn stage_1_no_faults() {\n    grader().test(assignments::Stage::NoFaults);"));
            assert_eq!(main.contains("Stage::Restarts"), !name.ends_with("broadcast"));
        }
    }

    #[test]
    fn a_url_stays_text_in_the_manifest() {
        let directory = tempfile::tempdir().unwrap();
        assert_eq!(create("paxos", directory.path(), Some("file:///a\"b\\c")), Ok(Exit::Fine));
        let manifest = read(&directory.path().join("Cargo.toml")).unwrap();
        assert_eq!(manifest.matches(r#"{ git = "file:///a\"b\\c""#).count(), 3, "{manifest}");
    }

    #[test]
    fn existing_work_is_never_overwritten() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("README.md");
        fs::write(&file, "mine").unwrap();
        assert!(create("raft", directory.path(), None).is_err_and(|Refusal(why)| why.contains("is not empty")));
        assert!(create("raft", &file, None).is_err_and(|Refusal(why)| why.starts_with("cannot create")));
        assert_eq!(fs::read_to_string(file).unwrap(), "mine");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
    }

    #[test]
    fn an_unknown_name_creates_nothing() {
        let parent = tempfile::tempdir().unwrap();
        let directory = parent.path().join("new");
        assert!(create("paxo", &directory, None).is_err_and(|Refusal(why)| why.contains("paxos")));
        assert!(!directory.exists());
    }
}
