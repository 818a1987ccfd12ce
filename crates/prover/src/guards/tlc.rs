//! Runs TLC on a small instance of a proof module, with its history variables.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use tla_syntax::Expr;
use tla_syntax::token::Op;

use super::graph::{ACTION, Graph};
use super::steps::Action;
use crate::error::{Error, Result};
use crate::model::{ASSUMPTIONS, CONSTANT_TYPES, HISTORY_INIT, HISTORY_NEXT, INDUCTIVE, Model, VARIABLE_TYPES};
use crate::plan::{Instance, Plan};
use crate::source::Meaning;

const MODULE: &str = "ProverInstance";

pub struct Run {
    pub graph: Graph,
    /// One `name = value` for each constant.
    pub constants: Vec<String>,
    /// Those of the plan's violated formulas that are false in some state.
    pub violated: BTreeSet<String>,
}

/// Checks the assumptions, facts, invariant, lemmas and theorems. The inner error is TLC's.
pub fn run(
    jar: &Path,
    plan: &Plan,
    instance: &Instance,
    model: &Model,
    actions: &[Action],
) -> Result<std::result::Result<Run, String>> {
    let (module, configuration) = files(plan, instance, model, actions)?;
    let run = || {
        let directory = tempfile::tempdir()?;
        let mut library = std::ffi::OsString::from("-DTLA-Library=");
        let modules = model.translator.source.files.iter().map(|file| file.path.canonicalize());
        let modules = modules.collect::<std::io::Result<Vec<_>>>()?;
        library.push(
            std::env::join_paths(modules.iter().rev().filter_map(|m| m.parent())).map_err(std::io::Error::other)?,
        );
        // TLC cannot read UTF-16, and prefers the modules in its working directory.
        for file in &model.translator.source.files {
            let text = synod_platform::text::read(&file.path)?;
            std::fs::write(directory.path().join(file.path.file_name().unwrap_or_default()), text)?;
        }
        std::fs::write(directory.path().join(format!("{MODULE}.tla")), module)?;
        std::fs::write(directory.path().join(format!("{MODULE}.cfg")), configuration)?;
        let output = Command::new("java")
            .args(["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xss16m"])
            .arg(format!("-Djava.io.tmpdir={}", directory.path().display()))
            .arg(library)
            .args([Path::new("-cp"), &jar.canonicalize()?])
            .args(["tlc2.TLC", "-deadlock", "-fp", "0", "-workers", "1", "-dump", "dot,actionlabels", "graph", MODULE])
            .current_dir(&directory)
            .output()?;
        let said = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        if !output.status.success() || !said.contains("No error has been found") {
            let reason: Vec<_> =
                said.lines().skip_while(|line| !line.to_lowercase().contains("error")).take(12).collect();
            return Ok(Err(reason.join(" ")));
        }
        let violated = plan.violated.iter().filter(|name| said.contains(&format!("\"{name} is violated\""))).cloned();
        let graph = Graph::read(&std::fs::read_to_string(directory.path().join("graph.dot"))?);
        let printed = said.lines().filter_map(|line| line.strip_prefix("\"constant ")?.strip_suffix('"'));
        let constants = printed.map(|equation| equation.replace("\\\"", "\"")).collect();
        Ok(Ok(Run { graph, constants, violated: violated.collect() }))
    };
    run()
        .map_err(|error: std::io::Error| Error::new(format!("cannot run TLC with java and {}: {error}", jar.display())))
}

fn files(plan: &Plan, instance: &Instance, model: &Model, actions: &[Action]) -> Result<(String, String)> {
    let mut module = vec![format!("---- MODULE {MODULE} ----\nEXTENDS {}, TLC, Naturals, Sequences", plan.name())];
    let mut configuration = vec!["INIT ProverInit\nNEXT ProverNext\nINVARIANT ProverViolated".to_string()];
    let natural_numbers = ("Nat".to_string(), format!("0 .. {}", instance.largest));
    for (name, value) in instance.constants.clone().into_iter().chain([natural_numbers]) {
        module.push(format!("Prover{name} == {value}"));
        configuration.push(format!("CONSTANT {name} <- Prover{name}"));
    }
    configuration.extend(plan.model_values.iter().map(|name| format!("CONSTANT {name} = {name}")));
    let assumed = [CONSTANT_TYPES, ASSUMPTIONS].into_iter().filter(|name| model.defines(name));
    module.extend(assumed.chain(instance.facts.iter().map(String::as_str)).map(|name| format!("ASSUME {name}")));

    let print = |name: &String| format!("ASSUME PrintT(\"constant {name} = \" \\o ToString({name}))");
    module.extend(model.constants.iter().map(|constant| print(&constant.name)));

    if let Some(hook) = &plan.hook {
        let declaration = model.site(hook)?.within;
        let Meaning::Operator(def) = &declaration.meaning else { unreachable!("it has a body") };
        let parameters = (0..def.params.len()).map(|index| format!("prover{index}")).collect::<Vec<_>>().join(", ");
        let original = declaration.path().file_stem().unwrap_or_default().display();
        module.push(format!("ProverOriginal == INSTANCE {original}"));
        module.push(format!(
            "ProverHook({parameters}) == ProverOriginal!{hook}({parameters}) /\\ {HISTORY_NEXT}({parameters})"
        ));
        configuration.push(format!("CONSTANT {hook} <- ProverHook"));
    }
    module.push(format!("ProverInit == Init /\\ {}", if model.history.is_empty() { "TRUE" } else { HISTORY_INIT }));
    for (index, action) in actions.iter().enumerate() {
        let hooked = action.steps.iter().filter(|step| step.hook.is_some()).count();
        let history = match plan.hook {
            None if !model.history.is_empty() => HISTORY_NEXT.into(),
            Some(_) if hooked == 0 && !plan.disabled.contains(&action.name) => {
                format!("UNCHANGED <<{}>>", model.history.join(", "))
            }
            Some(_) if hooked < action.steps.len() => return action.site.fail("only some paths call the hook"),
            // TLC names a step after the innermost operator that is not a conjunction.
            _ => "TRUE".into(),
        };
        module.push(format!("{ACTION}{index} == ({}) /\\ {history}", action.site.expression));
    }
    let disjuncts: Vec<_> = (0..actions.len()).map(|index| format!("{ACTION}{index}")).collect();
    module.push(format!("ProverNext == {}", disjuncts.join(" \\/ ")));

    module.push("ProverViolated == TRUE".into());
    module.extend(plan.violated.iter().map(|name| format!("  /\\ ({name} \\/ PrintT(\"{name} is violated\"))")));
    for name in
        [VARIABLE_TYPES, INDUCTIVE].into_iter().chain(plan.lemmas.iter().chain(&plan.theorems).map(String::as_str))
    {
        if let Expr::Unary(Op::Always, _) = model.site(name)?.expression {
            configuration.push(format!("PROPERTY {name}"));
        } else {
            configuration.push(format!("INVARIANT {name}"));
        }
    }
    Ok((module.join("\n") + "\n====\n", configuration.join("\n") + "\n"))
}
