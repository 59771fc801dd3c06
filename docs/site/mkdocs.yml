# mkdocs.yml - the look of the site. build.py adds its name, its pages and the navigation.
use_directory_urls: false # so that links work on a disk
copyright: Cartwheel's license is the Mozilla Public License 2.0.
theme:
  name: material
  custom_dir: theme
  font: false # Those of the theme come from the network.
  icon:
    logo: material/chart-donut
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
      toggle: {icon: material/weather-night, name: Dark colours}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: blue
      toggle: {icon: material/weather-sunny, name: Light colours}
extra_css: [manual.css]
markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # the anchors of GitHub, so that one link serves there and here
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
