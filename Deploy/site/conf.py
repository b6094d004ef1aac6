"""Sphinx's settings for Deploy/site.sh."""

project = html_title = "Carillon"
extensions = ["myst_parser", "github_markdown", "reference_rows"]

# github_markdown resolves the links.
myst_all_links_external = True
myst_enable_extensions = ["html_image"]
smartquotes = False
highlight_language = "text"
# Examples leave parts out, and some are in languages that Pygments lacks.
suppress_warnings = ["misc.highlighting_failure"]

html_theme = "furo"
html_static_path = ["site.css"]
html_css_files = ["site.css"]
html_search_scorer = "Deploy/site/scorer.js"
html_copy_source = False
html_show_copyright = False
html_use_index = False
