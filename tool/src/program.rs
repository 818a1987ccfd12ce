//! Assembles a program from algorithms, the built-in commands and the program's own commands.

use crate::args::Command;
use crate::catalog::{self, Catalog};
use crate::{Algorithm, Exit, Lesson, Output, Refusal, Wrong, lessons, validate};
use clap::{ArgMatches, FromArgMatches, Subcommand};
use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;
use std::{env, iter};
use synod_console::{output, usage};

const ABOUT: &str = "\
Model-check, explore and simulate distributed algorithms.

Each algorithm is checked in several systems. A system is a few processes, a network, a fault model
and a workload. NAME selects all systems of an algorithm, and NAME/SYSTEM selects one. Case is
ignored, and a hyphen may stand for an underscore.";

const AFTER: &str = "\
Examples:
  synod list --all          list the systems
  synod check               model-check every system that is not slow
  synod trace NAME/SYSTEM   print a shortest counterexample
  synod explore             step through the states in a browser
  synod simulate            simulate with random schedules and faults

Results go to standard output; progress and diagnostics go to standard error.
Exit codes: 0 as expected, 1 unexpected result, 2 invalid usage or input, 3 incomplete with no
unexpected result, 130 interrupted.";

/// Runs the command line for `algorithms` with the process's arguments, and returns the exit code.
///
/// To change the help or to add commands, use [`Tool`].
pub fn main(algorithms: impl IntoIterator<Item = Algorithm>) -> ExitCode {
    let algorithms = Vec::from_iter(algorithms);
    Tool::new(|| algorithms).run()
}

/// Runs a command, such as `["check"]` or `["conform", "kafka"]`, in a test. Returns its standard output.
///
/// # Panics
///
/// Panics with the command's output unless its exit code is 0, so a search that reaches a limit fails the test. To
/// expect another outcome, use [`Tool::run_with`].
#[track_caller]
pub fn test<'a>(algorithms: impl IntoIterator<Item = Algorithm>, args: impl IntoIterator<Item = &'a str>) -> String {
    let (algorithms, args) = (Vec::from_iter(algorithms), Vec::from_iter(args));
    let mut tool = Tool::new(|| algorithms);
    // The executable of a test has a generated name.
    if let Ok(package) = env::var("CARGO_PKG_NAME") {
        tool = tool.name(&package);
    }
    let (exit, results, remarks) = Output::of(|out| tool.run_with(&args, out));
    assert!(exit == Exit::Fine, "'{}' ended with exit code {}\n{results}{remarks}", args.join(" "), exit.code());
    results
}

/// The algorithms of a [`Tool`], which are built only for the commands that need them.
pub struct Algorithms(Box<dyn FnOnce() -> Vec<Algorithm>>);

impl Algorithms {
    /// Builds the algorithms.
    ///
    /// # Errors
    ///
    /// Fails if building a system panics, or if a name is invalid, repeated or refers to nothing.
    pub fn build(self) -> Result<Vec<Algorithm>, Refusal> {
        let built = synod::system::catch_with_location(self.0);
        let mut algorithms = built.map_err(|why| Refusal(format!("cannot build a system: {why}")))?;
        validate::algorithms(&algorithms).map_err(Refusal)?;
        algorithms.iter_mut().for_each(pass_views_to_mutants);
        Ok(algorithms)
    }
}

pub(crate) fn pass_views_to_mutants(algorithm: &mut Algorithm) {
    for mutant in &mut algorithm.mutants {
        let original = algorithm.systems.iter().find(|case| case.name == mutant.alters);
        if let (Wrong::System(system), Some(original)) = (&mut mutant.system, original) {
            system.viewer.clone_from(&original.system.viewer);
        }
    }
}

type Outcome = Result<Exit, Refusal>;

/// Commands that the program adds to the built-in ones.
struct Extension {
    declare: fn(clap::Command) -> clap::Command,
    has: fn(&str) -> bool,
    run: Box<dyn FnOnce(&ArgMatches, Algorithms, &mut Output<'_>) -> Outcome>,
}

/// A command line for a list of algorithms.
#[must_use = "a tool does nothing until it is run"]
pub struct Tool {
    name: String,
    version: Option<&'static str>,
    about: &'static str,
    after_help: &'static str,
    examples: &'static [(&'static str, &'static str)],
    algorithms: Algorithms,
    catalog: Catalog,
    run_mutants: Option<fn() -> Outcome>,
    run_course: Option<fn() -> Outcome>,
    extensions: Vec<Extension>,
}

impl Tool {
    /// Creates a tool. `algorithms` is called at most once, and a panic in it is reported as a one-line error.
    pub fn new<I: IntoIterator<Item = Algorithm>>(algorithms: impl FnOnce() -> I + 'static) -> Self {
        let path = env::args_os().next().unwrap_or_default();
        Tool {
            name: Path::new(&path).file_stem().map_or("tool".into(), |name| name.to_string_lossy().into_owned()),
            version: None,
            about: ABOUT,
            after_help: AFTER,
            examples: &[],
            algorithms: Algorithms(Box::new(|| algorithms().into_iter().collect())),
            catalog: Catalog::default(),
            run_mutants: None,
            run_course: None,
            extensions: Vec::new(),
        }
    }

    /// Sets the program's name in help and messages. The default is the name of the executable.
    pub fn name(self, name: &str) -> Self {
        Tool { name: name.to_string(), ..self }
    }

    /// Adds the option `--version`, which prints `version`.
    pub fn version(self, version: &'static str) -> Self {
        Tool { version: Some(version), ..self }
    }

    /// Replaces the text at the top of `--help`. `-h` shows only its first line.
    pub fn about(self, about: &'static str) -> Self {
        Tool { about, ..self }
    }

    /// Replaces the text at the end of `--help`.
    pub fn after_help(self, after_help: &'static str) -> Self {
        Tool { after_help, ..self }
    }

    /// Replaces the examples in the help of commands. Each pair is the name of a command and its new text.
    pub fn examples(self, examples: &'static [(&'static str, &'static str)]) -> Self {
        Tool { examples, ..self }
    }

    /// Sets the topics: names that each select several systems, given as `NAME/SYSTEM`. `trace` and `explore` use a
    /// topic's first system.
    pub fn topics(mut self, topics: &'static [(&'static str, &'static [&'static str])]) -> Self {
        self.catalog.topics = topics;
        self
    }

    /// Sets the lessons. The Explorer lists them first, and `explore` and `trace` select one as `lessons/NAME`.
    pub fn lessons(mut self, lessons: &'static [Lesson]) -> Self {
        self.catalog.lessons = lessons;
        self
    }

    /// Declares mutants that are not compiled into this program, each as the names of its algorithm and of itself.
    /// Commands that need them call `run` instead, which should pass the arguments to a program that has them.
    pub fn external_mutants(mut self, names: &'static [(&'static str, &'static str)], run: fn() -> Outcome) -> Self {
        self.catalog.mutants = names;
        Tool { run_mutants: Some(run), ..self }
    }

    /// Replaces what `mutants --generated` mutates. Not a stable interface.
    #[doc(hidden)]
    pub fn mutation_targets(mut self, targets: crate::generated::Targets) -> Self {
        self.catalog.mutation_targets = Some(targets);
        self
    }

    #[doc(hidden)]
    pub fn course(mut self, course: catalog::Course) -> Self {
        self.catalog.course = Some(course);
        self
    }

    /// Calls `run` in place of the commands that need a [course](Self::course).
    #[doc(hidden)]
    pub fn external_course(self, run: fn() -> Outcome) -> Self {
        Tool { run_course: Some(run), ..self }
    }

    /// Adds the commands of `C`, which derives [`clap::Subcommand`]. `run` is called if the user chooses one of them.
    /// Their names must differ from those of all other commands.
    pub fn commands<C: Subcommand>(
        mut self,
        run: impl FnOnce(C, Algorithms, &mut Output<'_>) -> Outcome + 'static,
    ) -> Self {
        let run = move |matches: &ArgMatches, algorithms, out: &mut Output<'_>| run(parse(matches)?, algorithms, out);
        self.extensions.push(Extension { declare: C::augment_subcommands, has: C::has_subcommand, run: Box::new(run) });
        self
    }

    /// Returns the definition of the command line, for example to test it or to generate shell completions.
    pub fn definition(&self) -> clap::Command {
        let mut command = Command::augment_subcommands(clap::Command::new(self.name.clone()));
        for extension in &self.extensions {
            command = (extension.declare)(command);
        }
        let command = command.mut_subcommands(|command| match command.get_after_help().map(ToString::to_string) {
            Some(help) => {
                let help = self.with_examples(command.get_name(), help);
                command.after_help(self.with_name(&help))
            }
            None => command,
        });
        command
            .bin_name(self.name.clone())
            .version(self.version)
            .about(self.about.lines().next().unwrap_or_default().trim_end_matches('.'))
            .long_about(self.about)
            .after_help(self.with_name(self.after_help))
            .subcommand_required(true)
            .arg_required_else_help(true)
    }

    /// Replaces the first paragraph of a command's help, if the program has its own examples.
    fn with_examples(&self, command: &str, help: String) -> String {
        let Some((_, examples)) = self.examples.iter().find(|(name, _)| *name == command) else { return help };
        format!("{examples}{}", help.find("\n\n").map_or("", |end| &help[end..]))
    }

    fn with_name(&self, help: &str) -> String {
        help.replace(" synod ", &format!(" {} ", self.name)).replace("'synod ", &format!("'{} ", self.name))
    }

    /// Runs the command in the process's arguments, and returns the exit code.
    pub fn run(self) -> ExitCode {
        synod_platform::files::raise_open_limit();
        self.install();
        usage::execute(self.definition().try_get_matches(), |matches, out| self.dispatch(&matches, out))
    }

    /// Runs the command in `args`, which do not include the program's name, and writes to `out`.
    ///
    /// The name in messages, the topics and the lessons are those of the first tool that runs in the process.
    pub fn run_with(self, args: impl IntoIterator<Item = impl Into<OsString>>, out: &mut Output<'_>) -> Exit {
        self.install();
        let args = iter::once(self.name.clone().into()).chain(args.into_iter().map(Into::<OsString>::into));
        match self.definition().try_get_matches_from(args) {
            Ok(matches) => self.dispatch(&matches, out).unwrap_or_else(|refusal| refusal.tell(out)),
            Err(error) if error.use_stderr() => {
                out.remark(usage::one_line(&error.to_string()));
                Exit::Usage
            }
            Err(help) => {
                out.line(help.to_string().trim_end());
                Exit::Fine
            }
        }
    }

    fn install(&self) {
        output::set_program(&self.name);
        catalog::set(self.catalog);
    }

    fn dispatch(self, matches: &ArgMatches, out: &mut Output<'_>) -> Outcome {
        let name = matches.subcommand_name().unwrap_or_default();
        if let Some(extension) = self.extensions.into_iter().find(|extension| (extension.has)(name)) {
            return (extension.run)(matches, self.algorithms, out);
        }
        let command = parse(matches)?;
        if needs_course(&command) {
            if let Some(course) = self.catalog.course {
                let extended = move || self.algorithms.0().into_iter().map(course.extend).collect();
                return crate::run(&command, Algorithms(Box::new(extended)), out);
            }
            if let Some(run) = self.run_course {
                return run();
            }
        }
        match self.run_mutants {
            Some(run) if needs_mutants(&command) => run(),
            _ => crate::run(&command, self.algorithms, out),
        }
    }
}

fn parse<C: FromArgMatches>(matches: &ArgMatches) -> Result<C, Refusal> {
    C::from_arg_matches(matches).map_err(|error| Refusal(usage::one_line(&error.to_string())))
}

fn needs_course(command: &Command) -> bool {
    match command {
        Command::Trace(args) => args.name.starts_with("lessons/") || args.html.is_some() && args.mutant.is_none(),
        Command::Explore(args) => !args.stateright,
        _ => false,
    }
}

fn needs_mutants(command: &Command) -> bool {
    let is_unbuilt_lesson = |name: &str| lessons::find(name).ok().flatten().is_some_and(lessons::needs_build);
    match command {
        Command::Mutants(args) => !args.generated,
        Command::Trace(args) => args.mutant.is_some() || is_unbuilt_lesson(&args.name),
        Command::Explore(args) => args.mutants || args.name.as_deref().is_some_and(is_unbuilt_lesson),
        _ => false,
    }
}
