//! `synod trace lessons/NAME`: prints a lesson's run with its narration.

use super::{Files, Row, files, step};
use crate::exit::{Exit, Refusal};
use crate::explore::export;
use crate::output::Output;
use crate::{args, lessons};
use synod::system::Trace;
use synod_testkit::{Algorithm, Lesson};

pub fn print(lesson: &Lesson, args: &args::Trace, all: &[Algorithm], out: &mut Output<'_>) -> Result<Exit, Refusal> {
    if args.property.is_some() || args.mutant.is_some() || args.cover.is_some() {
        return Err(Refusal("a lesson is one fixed run; remove --property, --mutant and --cover".to_string()));
    }
    let (files, page) = (Files::open(args.svg.as_deref(), args.itf.as_deref())?, files::open_page(args)?);
    let (run, narration) = lessons::run(all, lesson)?;
    let system = run.last().cursor.system();
    let trace = Trace {
        processes: system.process_count(),
        steps: run.moments.iter().filter_map(|moment| moment.trace().cloned()).collect(),
        in_flight: run.last().cursor.in_flight().to_vec(),
        state: format!("{:#?}", run.last().cursor.state()),
        loop_start: None,
    };
    if args.json {
        let steps = trace.steps.iter().map(step).collect();
        out.json(&Row { system: lesson.system, property: "", steps, loop_start: None, state: &trace.state });
    } else {
        out.line(format_args!("{}\n\n{}\n", lesson.title, lesson.about));
        for (step, text) in run.name_roles(&trace).steps.iter().zip(&narration[1..]) {
            out.line(step.to_string().trim_end());
            if !text.is_empty() {
                out.line(format_args!("\n{text}\n"));
            }
        }
    }
    files.write(lesson.system, system, &trace)?;
    if let Some(page) = page {
        page.write(&export::lesson(lesson, &run, &narration, None))?;
    }
    Ok(Exit::Fine)
}
