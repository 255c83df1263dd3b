# The manual as a searchable site. tests/system/manual/build.sh builds it.
site_name: Stoker
site_dir: target/manual
strict: true
use_directory_urls: false
exclude_docs: /check/
hooks: [docs/check/mkdocs_hooks.py]
validation:
  nav: {omitted_files: info}
  links: {not_found: warn, anchors: warn, absolute_links: warn, unrecognized_links: warn}
theme:
  name: material
  font: false # Readers' browsers ask no other host.
  features: [navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: black}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: black}
extra_css: [site.css]
markdown_extensions:
  - md_in_html
  - pymdownx.highlight
  - pymdownx.superfences
  - sane_lists # A numbered list keeps counting after a code block.
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
