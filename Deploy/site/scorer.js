// Ranks search results: matching headings first, and the internals and the changelog last.
var Scorer = {
  title: 15,
  partialTitle: 7,
  term: 5,
  partialTerm: 2,
  score: ([page, , anchor, , score]) =>
    (score + (anchor ? 10 : 0)) / (/Decisions|Internals|CHANGELOG/.test(page) ? 4 : 1),
};
