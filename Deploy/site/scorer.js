// Ranks search results: matching headings first, guides before the reference, and the internals and history last.
var Scorer = {
  title: 30,
  score: ([page, , , , score]) => {
    if (/Decisions|Internals|Contribut|Releasing|CHANGELOG|UpgradingOlder|Docs\/index/.test(page)) return score / 4;
    return /Reference|Protocol|APNs|Performance/.test(page) ? score * 0.7 : score;
  },
};

// Sphinx wants every word of a question on the page, and then ranks the pages alike. Here each word counts by its
// rarity, and a page is represented by the heading that has most of the question.
Search.performTermsSearch = (searchTerms) => {
  const { docnames, filenames, titles, alltitles, terms, titleterms } = Search._index;
  const stemmer = new Stemmer();
  const pagesWith = (word) => {
    const isKnown = Object.hasOwn(terms, word) || Object.hasOwn(titleterms, word);
    const matches = (term) => (isKnown ? term === word : word.length > 2 && term.includes(word));
    const entries = [...Object.entries(terms), ...Object.entries(titleterms)];
    return new Set(entries.flatMap(([term, pages]) => (matches(term) ? pages : [])));
  };
  const words = [...searchTerms].map((stem) => ({ stem, pages: pagesWith(stem) })).filter(({ pages }) => pages.size);
  const weight = (some) => some.reduce((sum, { pages }) => sum + Math.log(1 + docnames.length / pages.size), 0);
  const share = (isPresent) => weight(words.filter(isPresent)) / weight(words);
  const stemsOf = (title) => splitQuery(title.toLowerCase()).map((word) => stemmer.stemWord(word));

  const best = new Map();
  for (const [title, places] of Object.entries(alltitles)) {
    for (const [page, id] of places) {
      const inPage = share(({ pages }) => pages.has(page));
      const stems = stemsOf(`${titles[page]} ${title}`);
      // At equal scores, the top of the page wins over its sections.
      const score = 15 * inPage + 10 * share(({ stem }) => stems.includes(stem)) + (id ? 0 : 0.1);
      if (inPage < 0.5 || !(score > (best.get(page)?.[4] ?? 0))) continue;
      const label = id ? `${titles[page]} > ${title}` : title;
      best.set(page, [docnames[page], label, id ? `#${id}` : "", null, score, filenames[page], SearchResultKind.text]);
    }
  }
  return [...best.values()];
};
