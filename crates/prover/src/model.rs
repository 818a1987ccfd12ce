//! A specification as a transition system over symbols.

use std::collections::HashMap;

use tla_syntax::Expr;
use tla_syntax::token::Op;

use crate::error::{Error, Result};
use crate::logic::{Definition, Sort, Term, and, fresh_name};
use crate::plan::Plan;
use crate::source::{Declaration, Meaning, Site, Source};
use crate::translate::{Requirement, Scope, Step, Translator};
use crate::value::{Set, Value, define, lay_out};

pub const CONSTANT_TYPES: &str = "ConstantTypes";
pub const ASSUMPTIONS: &str = "Assumptions";
pub const VARIABLE_TYPES: &str = "VariableTypes";
pub const HISTORY_INIT: &str = "HistoryInit";
pub const HISTORY_NEXT: &str = "HistoryNext";
pub const INDUCTIVE: &str = "Inductive";

/// In a search for a model, a finite set has members up to this number.
const LARGEST_MEMBER: i64 = 15;

/// A constant or variable with its type.
pub struct Typed {
    pub name: String,
    /// The formula that gives the type.
    pub site: Site,
    pub of: Set,
    /// Its representation by symbols.
    pub value: Value,
}

pub struct Model {
    pub translator: Translator,
    pub constants: Vec<Typed>,
    pub variables: Vec<Typed>,
    pub history: Vec<String>,
    /// The constants' types and the assumptions.
    pub assumed: Vec<Term>,
    /// Bounds on the finite sets. A proof may ignore that they are finite, but a search for a model may not.
    pub finite: Vec<Term>,
    /// What the types and assumptions require to be defined.
    pub requirements: Vec<Requirement>,
}

impl Typed {
    pub fn is_well_typed(&self) -> Result<Term> {
        self.of.contains(&self.value)
    }

    /// Returns the interpretation of the symbols under which they represent `value`.
    pub fn define(&self, value: &Value) -> Result<Vec<Definition>> {
        define(&self.of, &symbol(&self.name), value)
    }
}

fn symbol(name: &str) -> String {
    format!("state.{name}")
}

impl Model {
    pub fn new(source: Source, plan: &Plan) -> Result<Self> {
        for name in &plan.model_values {
            let is_constant = |d: &'static Declaration| matches!(d.meaning, Meaning::Constant) || excluded(d).is_some();
            if !source.get(name).is_some_and(|declaration| declaration.name == *name && is_constant(declaration)) {
                return plan.fail(format!("the model value `{name}` is not a constant"));
            }
        }
        // These are read by the names in them, which an instance may have replaced.
        let lists = [CONSTANT_TYPES, VARIABLE_TYPES, HISTORY_INIT, HISTORY_NEXT];
        lists.iter().filter_map(|name| source.get(name)).try_for_each(Declaration::check_not_instantiated)?;
        let mut translator = Translator::new(source, &plan.model_values);
        translator.hook = plan.hook.clone();
        plan.trusted.iter().try_for_each(|fact| translator.trust(fact))?;
        let (constants, variables, history, assumed, finite, requirements) = Default::default();
        let mut model = Self { translator, constants, variables, history, assumed, finite, requirements };
        // No variable has a value yet, so neither a type nor an assumption can depend on one.
        model.constants = model.types(CONSTANT_TYPES, false)?;
        model.choose_outsiders();
        if model.defines(ASSUMPTIONS) {
            let assumptions = model.formula(model.site(ASSUMPTIONS)?, &[])?;
            model.assume(assumptions);
        }
        model.variables = model.types(VARIABLE_TYPES, true)?;
        model.assume(Term::truth(true));
        model.history = model.history_variables()?;
        Ok(model)
    }

    /// Adds an assumption. That it is defined must follow from the earlier ones alone.
    fn assume(&mut self, assumption: Term) {
        let requirements = self.take_requirements().into_iter();
        self.requirements
            .extend(requirements.map(|requirement| Requirement { facts: self.assumed.clone(), ..requirement }));
        self.assumed.push(assumption);
    }

    /// Gives each definition `CHOOSE x : x \notin S` one value, of which only that is known. No set contains
    /// everything, so there is one. If `S` is not a constant set of scalars, using the definition is an error.
    fn choose_outsiders(&mut self) {
        for within in self.translator.source.declarations.clone() {
            let Some(expression) = excluded(within) else { continue };
            let any = Value::Scalar(Term::symbol(&fresh_name("outsider"), &[], Sort::Int));
            let value = self.translator.state.remove(&within.name).unwrap_or(any);
            let is_member = |this: &mut Translator| this.set(expression, &Scope::of(within))?.contains(&value);
            match self.without_facts(Site { within, expression }, is_member) {
                Ok(is_member) => {
                    self.assume(is_member.negated());
                    self.translator.state.insert(within.name.clone(), value);
                }
                Err(_) => drop(self.take_requirements()),
            }
        }
    }

    /// Gives the variables their values. Until then, only constant expressions can be translated.
    pub fn enter_state(&mut self) {
        self.translator.state.extend(self.variables.iter().map(|typed| (typed.name.clone(), typed.value.clone())));
    }

    pub fn defines(&self, name: &str) -> bool {
        self.translator.source.get(name).is_some()
    }

    pub fn site(&self, name: &str) -> Result<Site> {
        self.translator.source.body(name)
    }

    pub fn take_requirements(&mut self) -> Vec<Requirement> {
        std::mem::take(&mut self.translator.requirements)
    }

    fn types(&mut self, list: &str, of_variables: bool) -> Result<Vec<Typed>> {
        let kind = if of_variables { "variable" } else { "constant" };
        let mut untyped = self.translator.source.declarations.clone();
        untyped.retain(|declaration| match declaration.meaning {
            Meaning::Variable => of_variables,
            Meaning::Constant => !of_variables && !self.translator.state.contains_key(&declaration.name),
            Meaning::Operator(_) => false,
        });
        let mut types = Vec::new();
        for site in if self.defines(list) { self.conjuncts(self.site(list)?)? } else { Vec::new() } {
            let (name, of) = match site.expression {
                Expr::Binary(Op::In, name, of) => {
                    (name.to_string(), self.without_facts(site, |this| this.set(of, &Scope::of(site.within)))?)
                }
                Expr::Binary(Op::Subseteq, name, base) => {
                    let base = self.without_facts(site, |this| this.set(base, &Scope::of(site.within)))?;
                    (name.to_string(), Set::subsets(base))
                }
                // Its elements are only compared, so integers can stand for them, whatever they are.
                Expr::Apply(operator, set) if operator.to_string() == "IsFiniteSet" && !of_variables => (
                    set.iter().map(Expr::to_string).collect(),
                    Set::subsets(Set::of_integers(|_| Ok(Term::truth(true)))?),
                ),
                _ => return site.fail(format!("each conjunct of {list} must have the form `name \\in type`")),
            };
            let Some(position) = untyped.iter().position(|declaration| declaration.name == name) else {
                return site.fail(format!("`{name}` is not a {kind}, or has a type already"));
            };
            untyped.remove(position);
            let value = lay_out(&of, &symbol(&name), &[]).map_err(|error| error.at(|| site.place()))?;
            if let Expr::Apply(..) = site.expression {
                let bounds = Set::Interval(Term::number(0), Term::number(LARGEST_MEMBER));
                self.finite.push(value.set()?.is_subset_of(&bounds)?);
            }
            if !of_variables {
                self.translator.state.insert(name.clone(), value.clone());
                self.assume(of.contains(&value)?);
            }
            types.push(Typed { name, site, of, value });
        }
        match untyped.first() {
            Some(first) => {
                Err(Error::new(format!("the {kind} `{}` has no type in {list}", first.name)).at(|| first.place()))
            }
            None => Ok(types),
        }
    }

    /// Returns the conjuncts of a formula, with names such as `TypeOK` replaced by their definitions.
    fn conjuncts(&self, formula: Site) -> Result<Vec<Site>> {
        let mut conjuncts = Vec::new();
        for site in formula.operands(Op::And) {
            if let Expr::Ident(name) = site.expression
                && let Some(within) = self.translator.source.resolve(name, site.within)?
                && let Meaning::Operator(def) = &within.meaning
                && def.params.is_empty()
                && within.order < site.within.order
            {
                within.check_not_instantiated()?;
                conjuncts.extend(self.conjuncts(Site { within, expression: &def.body })?);
            } else {
                conjuncts.push(site);
            }
        }
        Ok(conjuncts)
    }

    fn without_facts<T>(&mut self, site: Site, translate: impl FnOnce(&mut Translator) -> Result<T>) -> Result<T> {
        self.translator.step.facts.clear();
        let result = translate(&mut self.translator)?;
        if and(self.translator.step.facts.drain(..)).is(true) {
            return Ok(result);
        }
        site.fail("a type, assumption, invariant or lemma cannot use CHOOSE or a trusted fact with `\\in`")
    }

    /// Translates a formula whose meaning depends on no other facts.
    pub fn formula(&mut self, site: Site, arguments: &[Value]) -> Result<Term> {
        let scope = scope(site, arguments)?;
        self.without_facts(site, |translator| translator.formula(site.expression, &scope))
    }

    /// Returns the variables and right-hand sides of a conjunction of assignments, which can block no step.
    fn assignments(&self, name: &str) -> Result<Vec<(String, Site)>> {
        let mut assignments: Vec<(String, Site)> = Vec::new();
        for site in self.site(name)?.operands(Op::And) {
            let (target, right) = match site.expression {
                Expr::Binary(Op::Eq, target, right) => match &**target {
                    Expr::Prime(target) if name == HISTORY_NEXT => (target.to_string(), right),
                    target if name == HISTORY_INIT => (target.to_string(), right),
                    _ => return site.fail(format!("each conjunct of {name} must have the form `variable' = value`")),
                },
                _ => return site.fail(format!("each conjunct of {name} must assign a history variable")),
            };
            let specification = self.site("Init")?.within.order.max(self.site("Next")?.within.order);
            let declared = self.translator.source.get(&target).filter(|d| matches!(d.meaning, Meaning::Variable));
            if declared.is_none_or(|d| d.order < specification) || assignments.iter().any(|(v, _)| *v == target) {
                return site
                    .fail(format!("`{target}` must be a variable declared after Init and Next, and assigned once"));
            }
            assignments.push((target, site.at(right)));
        }
        Ok(assignments)
    }

    fn history_variables(&self) -> Result<Vec<String>> {
        if !self.defines(HISTORY_INIT) && !self.defines(HISTORY_NEXT) {
            return Ok(Vec::new());
        }
        Ok(self.assignments(HISTORY_INIT)?.into_iter().map(|(variable, _)| variable).collect())
    }

    /// Returns the disjuncts of Next with their names.
    pub fn actions(&self) -> Result<Vec<(String, Site)>> {
        let disjuncts = self.site("Next")?.operands(Op::Or);
        let name = |index: usize, site: Site| match site.expression {
            Expr::Ident(name) => name.clone(),
            _ if disjuncts.len() == 1 => "Next".into(),
            _ => format!("Next.{}", index + 1),
        };
        Ok(disjuncts.iter().enumerate().map(|(index, site)| (name(index, *site), *site)).collect())
    }

    /// Returns the ways to satisfy Init, as steps whose next state is the initial one.
    pub fn initial_steps(&mut self) -> Result<Vec<Step>> {
        self.translator.primed = true;
        let steps = self.complete_steps(self.site("Init")?, HISTORY_INIT);
        self.translator.primed = false;
        steps
    }

    pub fn steps(&mut self, action: Site) -> Result<Vec<Step>> {
        self.complete_steps(action, HISTORY_NEXT)
    }

    fn complete_steps(&mut self, action: Site, history: &str) -> Result<Vec<Step>> {
        self.translator.names_conditions = true;
        let steps = self.translator.steps(action.expression, &Scope::of(action.within), Step::default())?;
        let steps: Vec<_> = steps.into_iter().map(|step| self.with_history(step, history)).collect::<Result<_>>()?;
        self.translator.names_conditions = false;
        self.translator.step = Step::default();
        match self.variables.iter().find(|typed| steps.iter().any(|step| !step.next.contains_key(&typed.name))) {
            Some(typed) => action.fail(format!("`{}` is not assigned on every path", typed.name)),
            None => Ok(steps),
        }
    }

    fn with_history(&mut self, mut step: Step, history: &str) -> Result<Step> {
        if self.history.is_empty() {
            return Ok(step);
        }
        if history == HISTORY_NEXT && self.translator.hook.is_some() && step.hook.is_none() {
            step.next.extend(self.history.iter().map(|name| (name.clone(), self.translator.state[name].clone())));
            return Ok(step);
        }
        let arguments = step.hook.clone().filter(|_| history == HISTORY_NEXT).unwrap_or_default();
        self.translator.step = step;
        for (variable, site) in self.assignments(history)? {
            let value = self.translator.value(site.expression, &scope(site, &arguments)?)?;
            self.translator.step.next.insert(variable, value);
        }
        Ok(self.translator.step.clone())
    }

    /// Returns the definitions of the symbols that a step changes, and for each variable that it keeps its type.
    pub fn changes(&self, action: Site, next: &HashMap<String, Value>) -> Result<(Vec<Definition>, Vec<Term>)> {
        let (mut definitions, mut claims) = (Vec::new(), Vec::new());
        for typed in &self.variables {
            let in_variable = |error: Error| Error::new(format!("in the new value of `{}`: {error}", typed.name));
            let place = |error| in_variable(error).at(|| action.place());
            definitions.extend(typed.define(&next[&typed.name]).map_err(place)?);
            claims.push(typed.of.contains(&next[&typed.name]).map_err(place)?);
        }
        Ok((definitions, claims))
    }
}

/// Returns the `S` of a definition `Name == CHOOSE x : x \notin S`.
fn excluded(declaration: &'static Declaration) -> Option<&'static Expr> {
    let Meaning::Operator(def) = &declaration.meaning else { return None };
    let Expr::Choose { bound, body } = &def.body else { return None };
    let Expr::Binary(Op::NotIn, element, set) = &**body else { return None };
    let is_plain = def.params.is_empty() && bound.domain.is_none() && !bound.destructure;
    (is_plain && matches!(&**element, Expr::Ident(name) if bound.names == [name.as_str()])).then_some(set)
}

pub fn scope(site: Site, arguments: &[Value]) -> Result<Scope> {
    let Meaning::Operator(def) = &site.within.meaning else { unreachable!("a site is in an operator") };
    Scope::of(site.within).with_arguments(def, arguments).map_err(|error| error.at(|| site.within.place()))
}
