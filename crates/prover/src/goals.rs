//! The goals of a proof by induction: the invariant holds initially, each action keeps it, and it implies the theorems.

use std::collections::HashMap;
use std::rc::Rc;

use tla_syntax::Expr;
use tla_syntax::token::Op;

use crate::error::Result;
use crate::logic::{Definition, Term, Variable, and, or};
use crate::model::{INDUCTIVE, Model, Typed, VARIABLE_TYPES, scope};
use crate::plan::Plan;
use crate::sets::needs_all_subsets;
use crate::source::{Meaning, Site, Source};
use crate::translate::{Requirement, Step};
use crate::value::Value;

/// Each claim must follow from the hypotheses.
#[derive(Clone)]
pub struct Goal {
    pub name: String,
    pub hypotheses: Vec<Term>,
    /// The primed symbols.
    pub changes: Rc<Vec<Definition>>,
    pub claims: Vec<(Site, Term)>,
    /// The action, if the claims say that it keeps conjuncts of the invariant.
    pub kept_by: Option<Site>,
}

/// A formula, conjunct by conjunct.
type Formula = Vec<(Site, Term)>;

pub struct Goals<'a> {
    plan: &'a Plan,
    pub model: Model,
    /// What holds of the constants.
    constant: Vec<Term>,
    well_typed: Vec<Term>,
    invariants: Vec<(String, Formula)>,
    /// The invariants, and the lemmas and theorems that have goals already.
    known: HashMap<String, Term>,
    /// The theorems of the form `[][A]_v`.
    step_theorems: Vec<(String, Site)>,
    pub to_prove: Vec<Goal>,
    /// Goals that together say that the assumptions and `Init` contradict each other. One of them must fail.
    pub no_initial_state: Vec<Goal>,
    /// For each action that is not disabled, goals that together say that it is. One of them must fail.
    pub enabled: Vec<(String, Vec<Goal>)>,
    /// Goals that must fail, because TLC finds a counterexample.
    pub violated: Vec<Goal>,
}

impl<'a> Goals<'a> {
    /// Returns the goals of a proof. Actions for which `wanted` is `false` are left out.
    pub fn new(source: Source, plan: &'a Plan, wanted: impl Fn(&str) -> bool) -> Result<Self> {
        let model = Model::new(source, plan)?;
        let (constant, well_typed) = (model.assumed.clone(), Vec::new());
        let (invariants, known, step_theorems) = Default::default();
        let (to_prove, no_initial_state, enabled, violated) = Default::default();
        let mut goals = Self {
            plan,
            model,
            constant,
            well_typed,
            invariants,
            known,
            step_theorems,
            to_prove,
            no_initial_state,
            enabled,
            violated,
        };
        goals.about_constants()?;
        goals.model.enter_state();
        goals.well_typed = goals.model.variables.iter().map(Typed::is_well_typed).collect::<Result<_>>()?;
        goals.about_states()?;
        goals.initially()?;
        let actions = goals.model.actions()?;
        for name in plan.disabled.iter().chain(plan.steps.keys()) {
            if actions.iter().all(|(action, _)| action != name) {
                return plan.fail(format!("`{name}` is not a disjunct of Next"));
            }
        }
        plan.uses.keys().try_for_each(|name| goals.model.site(name).map(drop))?;
        actions.iter().filter(|(name, _)| wanted(name)).try_for_each(|(name, site)| goals.action(name, *site))?;
        Ok(goals)
    }

    /// Returns a formula whose models are constants that satisfy the assumptions, with an initial state. There is none
    /// if either ranges over subsets or functions, because the numbering in a model may leave some of them out.
    pub fn satisfiable(&self) -> Result<Option<Term>> {
        // The constant lemmas follow from the assumptions, and z3 finds no model of their arithmetic.
        let lemmas = self.model.assumed.len()..self.constant.len();
        let without_lemmas =
            |goal: &Goal| and([&goal.hypotheses[..lemmas.start], &goal.hypotheses[lemmas.end..]].concat());
        let formula =
            and(self.model.finite.iter().copied().chain([or(self.no_initial_state.iter().map(without_lemmas))]));
        let is_opaque = formula.symbols().iter().any(|name| name.starts_with("operator."));
        Ok((!is_opaque && !needs_all_subsets(&self.model, formula)?).then_some(formula))
    }

    fn add(&mut self, name: String, hypotheses: Vec<Term>, changes: &Rc<Vec<Definition>>, mut claims: Formula) {
        claims.retain(|(_, claim)| !claim.is(true));
        if !claims.is_empty() {
            self.to_prove.push(Goal { name, hypotheses, changes: changes.clone(), claims, kept_by: None });
        }
    }

    fn keeps(&mut self, name: String, action: Site, facts: Vec<Term>, changes: &Rc<Vec<Definition>>, claims: Formula) {
        let first = self.to_prove.len();
        self.add(name, facts, changes, claims);
        self.to_prove[first..].iter_mut().for_each(|goal| goal.kept_by = Some(action));
    }

    /// Returns the conjuncts of the claim that each variable has its type.
    fn types(&self, claims: Vec<Term>) -> Formula {
        let each = self.model.variables.iter().zip(claims);
        each.flat_map(|(typed, claim)| claim.conjuncts().into_iter().map(|conjunct| (typed.site, conjunct))).collect()
    }

    /// Adds one goal for all requirements that may use the same facts.
    fn defined(&mut self, name: &str, hypotheses: &[Term], requirements: Vec<Requirement>) {
        let mut groups: Vec<(Vec<Term>, Formula)> = Vec::new();
        for Requirement { site, facts, claim } in requirements {
            match groups.iter_mut().find(|(known, _)| *known == facts) {
                Some((_, claims)) if claims.iter().any(|(_, known)| *known == claim) => {}
                Some((_, claims)) => claims.push((site, claim)),
                None => groups.push((facts, vec![(site, claim)])),
            }
        }
        for (facts, claims) in groups {
            self.add(format!("{name} is defined"), [hypotheses, &facts].concat(), &Rc::default(), claims);
        }
    }

    /// Translates an invariant or lemma. It need not be defined everywhere, because any formula can serve as one.
    fn auxiliary(&mut self, name: &str, arguments: &[Value]) -> Result<Formula> {
        let conjuncts = self.model.site(name)?.operands(Op::And).into_iter();
        let formula = conjuncts.map(|site| Ok((site, self.model.formula(site, arguments)?))).collect();
        self.model.take_requirements();
        formula
    }

    /// Proves the constant lemmas with the definitions of the opaque operators, and assumes them without.
    fn about_constants(&mut self) -> Result<()> {
        let (requirements, assumed) = (std::mem::take(&mut self.model.requirements), self.constant.clone());
        self.defined("Each type and assumption", &[], requirements);
        for name in &self.plan.opaque {
            // An operator that read a variable would not be a function of its arguments. That is an error here.
            let site = self.model.site(name)?;
            let Meaning::Operator(def) = &site.within.meaning else { unreachable!("it has a body") };
            let arguments: Vec<_> = def.params.iter().map(|_| Value::Scalar(Variable::fresh().term())).collect();
            self.model.translator.value(site.expression, &scope(site, &arguments)?)?;
            self.model.take_requirements();
        }
        for name in &self.plan.constant_lemmas {
            let site = self.model.site(name)?;
            let claim = self.model.formula(site, &[])?;
            let requirements = self.model.take_requirements();
            self.defined(name, &assumed, requirements);
            for conjunct in claim.conjuncts() {
                self.add(format!("{name} holds"), assumed.clone(), &Rc::default(), vec![(site, conjunct)]);
            }
        }
        self.model.translator.opaque = self.plan.opaque.clone();
        for name in &self.plan.constant_lemmas {
            let lemma = self.auxiliary(name, &[])?;
            self.constant.push(conjunction(&lemma));
        }
        Ok(())
    }

    /// Returns the hypotheses for the proof of a formula. `of_step` has what is already proved about the current step.
    fn hypotheses(&self, name: &str, of_step: &HashMap<String, Term>) -> Result<Vec<Term>> {
        let mut hypotheses = [&self.constant[..], &self.well_typed].concat();
        let Some(uses) = self.plan.uses.get(name) else {
            let earlier = self.invariants.iter().map(|(name, _)| name).chain(&self.plan.lemmas);
            hypotheses.extend(earlier.filter_map(|name| self.known.get(name)));
            return Ok(hypotheses);
        };
        for used in uses.split_whitespace() {
            match of_step.get(used).or(self.known.get(used)) {
                Some(formula) => hypotheses.push(*formula),
                None => return self.plan.fail(format!("`{name}` uses `{used}`, which is not proved before it")),
            }
        }
        hypotheses.extend(self.invariants.iter().filter(|(own, _)| own == name).map(|(_, own)| conjunction(own)));
        Ok(hypotheses)
    }

    fn about_states(&mut self) -> Result<()> {
        for site in self.model.site(INDUCTIVE)?.operands(Op::And) {
            let Expr::Ident(name) = site.expression else {
                return site.fail(format!("each conjunct of {INDUCTIVE} must be the name of a formula"));
            };
            let formula = self.auxiliary(name, &[])?;
            self.known.insert(name.clone(), conjunction(&formula));
            self.invariants.push((name.clone(), formula));
        }
        for name in &self.plan.lemmas {
            let formula = self.auxiliary(name, &[])?;
            let hypotheses = self.hypotheses(name, &HashMap::new())?;
            self.known.insert(name.clone(), conjunction(&formula));
            self.add(format!("{INDUCTIVE} implies {name}"), hypotheses, &Rc::default(), formula);
        }
        for name in &self.plan.theorems {
            let site = self.model.site(name)?;
            if let Expr::Unary(Op::Always, inner) = site.expression
                && let Expr::ActionBox { .. } = **inner
            {
                self.step_theorems.push((name.clone(), site.at(inner)));
                continue;
            }
            let (hypotheses, (facts, claim)) = (self.hypotheses(name, &HashMap::new())?, self.theorem(site)?);
            let requirements = self.model.take_requirements();
            self.defined(name, &hypotheses, requirements);
            self.known.entry(name.clone()).or_insert(and([and(facts.clone()), claim]));
            self.add(
                format!("{INDUCTIVE} implies {name}"),
                [hypotheses, facts].concat(),
                &Rc::default(),
                vec![(site, claim)],
            );
        }
        for name in &self.plan.violated {
            let site = self.model.site(name)?;
            let (facts, claim) = self.theorem(site)?;
            self.model.take_requirements();
            let hypotheses = [self.hypotheses(name, &HashMap::new())?, facts].concat();
            self.violated.push(Goal {
                name: name.clone(),
                hypotheses,
                changes: Rc::default(),
                claims: vec![(site, claim)],
                kept_by: None,
            });
        }
        Ok(())
    }

    /// Returns the facts about the values that a formula chooses, and the formula.
    fn theorem(&mut self, site: Site) -> Result<(Vec<Term>, Term)> {
        let claim = self.model.translator.formula(site.expression, &scope(site, &[])?)?;
        Ok((std::mem::take(&mut self.model.translator.step.facts), claim))
    }

    fn initially(&mut self) -> Result<()> {
        let (site, steps) = (self.model.site("Init")?, self.model.initial_steps()?);
        let requirements = self.model.take_requirements();
        self.defined("Init", &self.constant.clone(), requirements);
        for step in steps {
            let (changes, well_typed) = self.model.changes(site, &step.next)?;
            let (changes, hypotheses) = (Rc::new(changes), [&self.constant[..], &step.facts].concat());
            let types = self.types(well_typed);
            self.add(format!("Init implies {VARIABLE_TYPES}"), hypotheses.clone(), &changes, types);
            for (name, formula) in self.invariants.clone() {
                self.add(format!("Init implies {name}"), hypotheses.clone(), &changes, primed(&formula, &changes));
            }
            self.no_initial_state.push(contradiction("Init is unsatisfiable".into(), site, hypotheses));
        }
        Ok(())
    }

    fn action(&mut self, action: &str, site: Site) -> Result<()> {
        let steps = self.model.steps(site)?;
        let requirements = self.model.take_requirements();
        self.defined(action, &self.hypotheses(VARIABLE_TYPES, &HashMap::new())?, requirements);
        let everything = self.hypotheses(INDUCTIVE, &HashMap::new())?;
        let disabled =
            |step: &Step| contradiction(format!("{action} is disabled"), site, [&everything[..], &step.facts].concat());
        if self.plan.disabled.iter().any(|name| name == action) {
            self.to_prove.extend(steps.iter().map(disabled));
            return Ok(());
        }
        self.enabled.push((action.into(), steps.iter().map(disabled).collect()));
        steps.iter().try_for_each(|step| self.step(action, site, step))
    }

    fn step(&mut self, action: &str, site: Site, step: &Step) -> Result<()> {
        let (changes, well_typed) = self.model.changes(site, &step.next)?;
        let (changes, mut after) = (Rc::new(changes), HashMap::new());
        let mut types = self.types(well_typed);
        types.retain(|(_, claim)| self.well_typed.iter().all(|before| !before.conjuncts().contains(claim)));
        let hypotheses = [&self.hypotheses(VARIABLE_TYPES, &after)?[..], &step.facts].concat();
        self.keeps(format!("{action} keeps {VARIABLE_TYPES}"), site, hypotheses, &changes, types);

        let lemmas = self.step_lemmas(action, step, &changes)?;
        for (name, formula) in self.invariants.clone() {
            let mut hypotheses = self.hypotheses(&name, &after)?;
            let is_replaced = self.plan.steps.get(action).is_some_and(|s| s.replaces_action_for.contains(&name));
            hypotheses.extend(step.facts.iter().filter(|fact| !is_replaced || fact.level == 0));
            hypotheses.extend(&lemmas);
            let (before, mut claims) = (conjunction(&formula).conjuncts(), primed(&formula, &changes));
            after.insert(format!("{name}'"), conjunction(&claims));
            claims.retain(|(_, claim)| !before.contains(claim));
            self.keeps(format!("{action} keeps {name}"), site, hypotheses, &changes, claims);
        }
        self.step_theorems.clone().into_iter().try_for_each(|(name, site)| self.step_theorem(action, step, &name, site))
    }

    /// Adds goals for an action's lemmas, and returns the lemmas. A conjunct may use the earlier ones of its lemma.
    fn step_lemmas(&mut self, action: &str, step: &Step, changes: &Rc<Vec<Definition>>) -> Result<Vec<Term>> {
        let Some(names) = self.plan.steps.get(action).map(|step| &step.lemmas) else { return Ok(Vec::new()) };
        let primed = |typed: &Typed| (typed.name.clone(), typed.value.mapped(&mut |term| term.primed(changes)));
        self.model.translator.step.next = self.model.variables.iter().map(primed).collect();
        let mut proved = HashMap::new();
        for name in names {
            let lemma = self.auxiliary(name, step.hook.as_deref().unwrap_or_default())?;
            let mut hypotheses = [&self.hypotheses(name, &proved)?[..], &step.facts].concat();
            for &(site, claim) in &lemma {
                self.add(format!("{action} satisfies {name}"), hypotheses.clone(), changes, vec![(site, claim)]);
                hypotheses.push(claim);
            }
            proved.insert(name.clone(), conjunction(&lemma));
        }
        self.model.translator.step = Step::default();
        Ok(names.iter().map(|name| proved[name]).collect())
    }

    fn step_theorem(&mut self, action: &str, step: &Step, name: &str, site: Site) -> Result<()> {
        let Expr::ActionBox { action: formula, subscript } = site.expression else { unreachable!("it was matched") };
        self.model.translator.step = step.clone();
        let unchanged = self.model.translator.unchanged(subscript, &scope(site, &[])?)?;
        let (facts, claim) = self.theorem(site.at(formula))?;
        self.model.translator.step = Step::default();
        let (hypotheses, requirements) = (self.hypotheses(name, &HashMap::new())?, self.model.take_requirements());
        self.defined(name, &hypotheses, requirements);
        let claims = vec![(site, unchanged.negated().implies(claim))];
        self.add(format!("{action} satisfies {name}"), [hypotheses, facts].concat(), &Rc::default(), claims);
        Ok(())
    }
}

fn conjunction(formula: &Formula) -> Term {
    and(formula.iter().map(|(_, conjunct)| *conjunct))
}

fn primed(formula: &Formula, changes: &[Definition]) -> Formula {
    formula.iter().flat_map(|(site, term)| term.primed(changes).conjuncts().into_iter().map(|c| (*site, c))).collect()
}

fn contradiction(name: String, site: Site, hypotheses: Vec<Term>) -> Goal {
    Goal { name, hypotheses, changes: Rc::default(), claims: vec![(site, Term::truth(false))], kept_by: None }
}
